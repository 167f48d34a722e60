CREATE TABLE ledger (payment text NOT NULL, cents int NOT NULL);
CREATE TABLE offsets (partition int PRIMARY KEY, next bigint NOT NULL);
