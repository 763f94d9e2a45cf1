/// Adapters through which Hibernate, Flyway, Liquibase and Spring recognize Meridian. Each library
/// discovers its adapter as a service: [HibernateDialect], [FlywayDatabaseType],
/// [LiquibaseDatabase], [SpringBootDefaults] or [SpringDataDialects]. They select the library's
/// support for PostgreSQL, except for Flyway, whose core has none. None of these libraries is
/// needed to use the driver.
///
/// **Internal**: not part of the public API.
package meridian.frameworks;
