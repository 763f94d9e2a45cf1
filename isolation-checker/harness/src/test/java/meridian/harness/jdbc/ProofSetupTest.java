package meridian.harness.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.checker.Outcome;
import meridian.harness.jdbc.SqlTranscript.Step;
import org.junit.jupiter.api.Test;

class ProofSetupTest {
  private static final Schema SCHEMA = new Schema("t_", true);
  private static final Operation SCAN = new Operation.Scan(0, 10, false);

  private static Step step(long micros, Operation operation, String result) {
    return new Step(operation.sql(SCHEMA), micros, micros, result);
  }

  private static ProofSetup setup(Workload workload, Step... steps) {
    return new ProofSetup(
        List.of(new SqlTranscript("T9", "1", "", Outcome.COMMITTED, List.of(steps))),
        SCHEMA,
        workload);
  }

  @Test
  void aRowThatAScanMissedIsInsertedByItsWriter() {
    var setup =
        setup(Workload.RANGE, step(2, SCAN, "(1, 11)"), step(5, SCAN, "(1, 11) (2, 21) (3, 41)"));
    assertFalse(setup.adopt(step(1, new Operation.Insert(1, 11), "1 row")));
    assertTrue(setup.adopt(step(3, new Operation.Insert(2, 21), "1 row")));
    assertTrue(setup.adopt(step(3, new Operation.Insert(3, 31), "1 row")));
    assertTrue(setup.adopt(step(4, new Operation.Update(Workload.RANGE, 3, 41), "1 row")));
    assertFalse(setup.adopt(step(6, new Operation.Insert(4, 51), "1 row")));
    assertEquals(List.of("INSERT INTO t_range (k, v) VALUES (1, 11)"), setup.initialRows());
  }

  @Test
  void aListBeginsWithTheElementsThatEveryReadReturned() {
    var read = new Operation.ReadList(1);
    var setup =
        setup(
            Workload.LIST,
            step(2, read, "(1, 11)"),
            step(4, read, "(1, 11 21)"),
            step(5, read, "40001"));
    assertFalse(setup.adopt(step(1, new Operation.Append(1, 11), "1 row")));
    assertTrue(setup.adopt(step(3, new Operation.Append(1, 21), "1 row")));
    assertEquals(List.of("INSERT INTO t_list (k, v) VALUES (1, '11')"), setup.initialRows());
  }

  @Test
  void aValueThatOverwritesAShownWriteIsNotInitial() {
    var setup =
        setup(
            Workload.REGISTER,
            step(1, new Operation.Update(Workload.REGISTER, 1, 91), "1 row"),
            step(3, new Operation.ReadRegister(1), "(1, 21)"));
    assertTrue(setup.adopt(step(2, new Operation.Update(Workload.REGISTER, 1, 21), "1 row")));
    assertEquals(List.of("INSERT INTO t_register (k, v) VALUES (1, NULL)"), setup.initialRows());
  }
}
