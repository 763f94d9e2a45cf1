package meridian.frameworks;

import jakarta.persistence.OptimisticLockException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Map;
import org.hibernate.StaleStateException;
import org.hibernate.TransactionException;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.backend.jdbc.internal.JdbcResourceLocalTransactionCoordinatorBuilderImpl;
import org.hibernate.resource.transaction.backend.jdbc.spi.JdbcResourceTransaction;
import org.hibernate.resource.transaction.backend.jdbc.spi.JdbcResourceTransactionAccess;
import org.hibernate.resource.transaction.internal.TransactionCoordinatorBuilderInitiator;
import org.hibernate.resource.transaction.spi.TransactionCoordinator;
import org.hibernate.resource.transaction.spi.TransactionCoordinatorBuilder;
import org.hibernate.resource.transaction.spi.TransactionCoordinatorOwner;
import org.hibernate.resource.transaction.spi.TransactionStatus;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.ServiceRegistryImplementor;

/// Reports a conflict at commit with the exception that Hibernate throws for a stale `@Version` at
/// flush, which retry code already catches. Hibernate does not pass commit errors to the dialect,
/// so this class replaces its default builder of transaction coordinators. Other databases and JTA
/// are unaffected.
public final class HibernateConflicts implements ServiceContributor {
  public HibernateConflicts() {}

  @Override
  public void contribute(StandardServiceRegistryBuilder registry) {
    registry.addInitiator(new Initiator());
  }

  private static final class Initiator
      implements StandardServiceInitiator<TransactionCoordinatorBuilder> {
    @Override
    public Class<TransactionCoordinatorBuilder> getServiceInitiated() {
      return TransactionCoordinatorBuilder.class;
    }

    @Override
    public TransactionCoordinatorBuilder initiateService(
        Map<String, Object> settings, ServiceRegistryImplementor services) {
      TransactionCoordinatorBuilder configured =
          TransactionCoordinatorBuilderInitiator.INSTANCE.initiateService(settings, services);
      return configured.getClass() == JdbcResourceLocalTransactionCoordinatorBuilderImpl.class
          ? new Builder()
          : configured;
    }
  }

  private static final class Builder extends JdbcResourceLocalTransactionCoordinatorBuilderImpl {
    private static final long serialVersionUID = 1;

    @Override
    public TransactionCoordinator buildTransactionCoordinator(
        TransactionCoordinatorOwner owner, Options options) {
      boolean isMeridian =
          owner.getJdbcSessionOwner() instanceof SharedSessionContractImplementor session
              && session.getJdbcServices().getDialect() instanceof HibernateBaseDialect;
      return super.buildTransactionCoordinator(isMeridian ? translating(owner) : owner, options);
    }
  }

  private static TransactionCoordinatorOwner translating(TransactionCoordinatorOwner owner) {
    return (TransactionCoordinatorOwner)
        Proxy.newProxyInstance(
            HibernateConflicts.class.getClassLoader(),
            new Class<?>[] {TransactionCoordinatorOwner.class, JdbcResourceTransactionAccess.class},
            (self, method, arguments) -> {
              try {
                Object result = method.invoke(owner, arguments);
                return result instanceof JdbcResourceTransaction jdbc
                    ? new Translating(jdbc)
                    : result;
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }

  private record Translating(JdbcResourceTransaction jdbc) implements JdbcResourceTransaction {
    @Override
    public void begin() {
      jdbc.begin();
    }

    @Override
    public void commit() {
      try {
        jdbc.commit();
      } catch (TransactionException failed) {
        if (failed.getCause() instanceof SQLException error
            && "40001".equals(error.getSQLState())) {
          var stale = new StaleStateException(error.getMessage());
          stale.initCause(error);
          throw new OptimisticLockException(error.getMessage(), stale);
        }
        throw failed;
      }
    }

    @Override
    public void rollback() {
      jdbc.rollback();
    }

    @Override
    public void markRollbackOnly() {
      jdbc.markRollbackOnly();
    }

    @Override
    public TransactionStatus getStatus() {
      return jdbc.getStatus();
    }
  }
}
