-- These are built after the load, which is faster.
alter table items add primary key (id);
alter table warehouses add primary key (id);
alter table districts add primary key (w, id);
alter table stock add primary key (w, item);
alter table customers add primary key (w, d, id);
alter table orders add primary key (w, d, id);
alter table pending add primary key (w, d, o);
alter table lines add primary key (w, d, o, number);
create index on customers (w, d, last, first, id);
create index on orders (w, d, c, id);
