CREATE TABLE orders (id bigint PRIMARY KEY, customer text NOT NULL);
CREATE TABLE invoices (order_id bigint NOT NULL);
