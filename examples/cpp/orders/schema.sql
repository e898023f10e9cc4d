CREATE TABLE orders (id integer PRIMARY KEY);

-- It has no unique key, so an effect that happened twice would show.
CREATE TABLE ledger (order_id integer NOT NULL REFERENCES orders, entry text NOT NULL);
