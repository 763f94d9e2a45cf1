CREATE TABLE region (id int PRIMARY KEY, name char(25) NOT NULL, note varchar(152) NOT NULL);
CREATE TABLE nation (
  id int PRIMARY KEY, name char(25) NOT NULL, region int NOT NULL, note varchar(152) NOT NULL);
CREATE TABLE supplier (
  id int PRIMARY KEY, name char(25) NOT NULL, address varchar(40) NOT NULL, nation int NOT NULL,
  phone char(15) NOT NULL, balance numeric(15, 2) NOT NULL, note varchar(101) NOT NULL);
CREATE TABLE customer (
  id int PRIMARY KEY, name varchar(25) NOT NULL, address varchar(40) NOT NULL, nation int NOT NULL,
  phone char(15) NOT NULL, balance numeric(15, 2) NOT NULL, segment char(10) NOT NULL,
  note varchar(117) NOT NULL);
CREATE TABLE part (
  id int PRIMARY KEY, name varchar(55) NOT NULL, maker char(25) NOT NULL, brand char(10) NOT NULL,
  kind varchar(25) NOT NULL, size int NOT NULL, container char(10) NOT NULL,
  price numeric(15, 2) NOT NULL, note varchar(23) NOT NULL);
CREATE TABLE offer (
  part int, supplier int, stock int NOT NULL, cost numeric(15, 2) NOT NULL,
  note varchar(199) NOT NULL, PRIMARY KEY (part, supplier));
CREATE TABLE orders (
  id int PRIMARY KEY, customer int NOT NULL, status char(1) NOT NULL, total numeric(15, 2) NOT NULL,
  placed date NOT NULL, priority char(15) NOT NULL, clerk char(15) NOT NULL,
  ship_priority int NOT NULL, note varchar(79) NOT NULL);
CREATE TABLE item (
  order_id int, position int, part int NOT NULL, supplier int NOT NULL,
  quantity numeric(15, 2) NOT NULL, price numeric(15, 2) NOT NULL, discount numeric(15, 2) NOT NULL,
  tax numeric(15, 2) NOT NULL, returned char(1) NOT NULL, status char(1) NOT NULL,
  shipped date NOT NULL, promised date NOT NULL, received date NOT NULL,
  instruction char(25) NOT NULL, mode char(10) NOT NULL, note varchar(44) NOT NULL,
  PRIMARY KEY (order_id, position));

-- The columns that refer to another table, unless a primary key begins with them.
CREATE INDEX ON supplier (nation);
CREATE INDEX ON customer (nation);
CREATE INDEX ON offer (supplier);
CREATE INDEX ON orders (customer);
CREATE INDEX ON item (part, supplier);
