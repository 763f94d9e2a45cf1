/// Adapters by which Hibernate, Flyway, Liquibase and Spring recognize Meridian. Each library finds
/// its own as a service; none of them is needed to use the driver.
///
/// **Internal**: not part of the public API.
package meridian.frameworks;
