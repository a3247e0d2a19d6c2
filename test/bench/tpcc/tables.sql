-- The rows of schema.ts. Free space in the pages keeps updates out of the indexes.
create table items (id int, image int, name text, price int, data text);
create table warehouses (id int, name text, street1 text, street2 text, city text, state text, zip text, tax int, ytd bigint) with (fillfactor = 10);
create table districts (w int, id int, name text, street1 text, street2 text, city text, state text, zip text, tax int, ytd bigint, next int) with (fillfactor = 10);
create table stock (w int, item int, quantity int, dist1 text, dist2 text, dist3 text, dist4 text, dist5 text, dist6 text, dist7 text, dist8 text,
  dist9 text, dist10 text, ytd int, orders int, remotes int, data text) with (fillfactor = 85);
create table customers (w int, d int, id int, first text collate "C", middle text, last text collate "C",
  street1 text, street2 text, city text, state text, zip text, phone text,
  since bigint, credit text, ceiling int, discount int, balance bigint, ytd bigint, payments int, deliveries int, data text) with (fillfactor = 85);
create table history (id int, cw int, cd int, c int, w int, d int, at bigint, amount int, data text);
create table orders (w int, d int, id int, c int, at bigint, carrier int, size int, local bool) with (fillfactor = 90);
create table pending (w int, d int, o int);
create table lines (w int, d int, o int, number int, item int, supplier int, delivered bigint, quantity int, amount int, info text) with (fillfactor = 90);
