CREATE TABLE orders (id integer PRIMARY KEY, customer varchar(200) NOT NULL);
