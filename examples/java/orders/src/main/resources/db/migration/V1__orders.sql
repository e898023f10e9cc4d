CREATE TABLE customer (id bigint PRIMARY KEY, address text NOT NULL, orders integer NOT NULL);
CREATE TABLE purchase (id bigint PRIMARY KEY, customer_id bigint NOT NULL, cents bigint NOT NULL);
CREATE TABLE confirmation (order_id bigint NOT NULL);
INSERT INTO customer SELECT id, 'unknown', 0 FROM generate_series(1, 10) AS id;
