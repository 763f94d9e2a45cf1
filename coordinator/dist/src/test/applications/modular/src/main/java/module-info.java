module example {
  requires java.sql;
  requires meridian.client;
  requires meridian.sql;
}
