CREATE TABLE account (id bigint PRIMARY KEY, version bigint NOT NULL, balance bigint NOT NULL);
