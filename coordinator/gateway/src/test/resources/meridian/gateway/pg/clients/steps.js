// Each step prints its result. A failure does not stop the later steps, but fails the program.
const { PGUSER, PGPASSWORD, PGHOST, PGPORT, PGDATABASE } = process.env;
exports.url = `postgres://${PGUSER}:${encodeURIComponent(PGPASSWORD)}@${PGHOST}:${PGPORT}/${PGDATABASE}`;

exports.run = async steps => {
  for (const [name, work] of Object.entries(steps)) {
    try {
      console.log(name, JSON.stringify(await work()));
    } catch (error) {
      console.log(name, "FAILED", (error.cause ?? error).message);
      process.exitCode = 1;
    }
  }
  process.exit();
};

// Runs `work` in the transaction or savepoint that `begin` opens, and rolls it back.
exports.rolledBack = (begin, work) => {
  const undo = new Error("undo");
  return begin(async transaction => {
    await work(transaction);
    throw undo;
  }).catch(error => {
    if (error !== undo) throw error;
  });
};
