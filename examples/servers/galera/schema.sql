-- mariadb-install-db runs without the grant tables until this statement.
FLUSH PRIVILEGES;
CREATE DATABASE app;
CREATE USER app;
GRANT ALL ON app.* TO app;
CREATE TABLE app.elements (element int PRIMARY KEY);
CREATE TABLE app.lists (id int PRIMARY KEY, list text);
CREATE TABLE app.paddings (client int PRIMARY KEY, padding longtext);
CREATE TABLE app.accounts (id int PRIMARY KEY, balance int);
INSERT INTO app.accounts VALUES (0, 0), (1, 0), (2, 0), (3, 0), (4, 0);
