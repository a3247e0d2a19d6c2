-- service.ts in PL/pgSQL, at READ COMMITTED with row locks.
create function now_ms() returns bigint language sql stable as $$ select (extract(epoch from now()) * 1000)::bigint $$;

create function customer_of(_w int, _d int, _c int, _last text) returns int language plpgsql stable as $$
declare ids int[];
begin
  if _c is not null then return _c; end if;
  ids := array(select id from customers where w = _w and d = _d and last = _last order by first, id);
  return ids[(cardinality(ids) + 1) / 2];
end $$;

create function "newOrder"(_w int, _d int, _c int, _items int[], _suppliers int[], _quantities int[]) returns json language plpgsql as $$
declare _at bigint := now_ms(); _sum bigint := 0; _tax int; _district record; _customer record; _item record; _stock record; _shown json[]; _amounts int[]; _infos text[];
begin
  select tax into _tax from warehouses where id = _w;
  update districts set next = next + 1 where w = _w and id = _d returning next - 1 as o, tax into _district;
  select last, credit, discount into _customer from customers where w = _w and d = _d and id = _c;
  insert into orders values (_w, _d, _district.o, _c, _at, null, cardinality(_items), _w = all (_suppliers));
  insert into pending values (_w, _d, _district.o);
  for i in 1 .. cardinality(_items) loop
    select name, price, data into _item from items where id = _items[i];
    if not found then raise 'UNKNOWN_ITEM'; end if;
    update stock set quantity = quantity - _quantities[i] + case when quantity - _quantities[i] < 10 then 91 else 0 end,
      ytd = ytd + _quantities[i], orders = orders + 1, remotes = remotes + (_suppliers[i] <> _w)::int where w = _suppliers[i] and item = _items[i]
      returning quantity, data, (array[dist1, dist2, dist3, dist4, dist5, dist6, dist7, dist8, dist9, dist10])[_d] as info into _stock;
    _amounts[i] := _quantities[i] * _item.price;
    _infos[i] := _stock.info;
    _sum := _sum + _amounts[i];
    _shown[i] := json_build_object('name', _item.name, 'price', _item.price, 'left', _stock.quantity, 'amount', _amounts[i],
      'brand', case when _item.data like '%ORIGINAL%' and _stock.data like '%ORIGINAL%' then 'B' else 'G' end);
  end loop;
  insert into lines select _w, _d, _district.o, n, item, supplier, null, quantity, amount, info
    from unnest(_items, _suppliers, _quantities, _amounts, _infos) with ordinality as l(item, supplier, quantity, amount, info, n);
  return json_build_object('o', _district.o, 'at', _at, 'last', _customer.last, 'credit', _customer.credit, 'discount', _customer.discount, 'lines', _shown,
    'taxes', array[_tax, _district.tax], 'total', _sum * (10000 - _customer.discount) * (10000 + _tax + _district.tax) / 100000000);
end $$;

create function payment(_w int, _d int, _cw int, _cd int, _c int, _last text, _amount int) returns json language plpgsql as $$
declare _at bigint := now_ms(); _id int := customer_of(_cw, _cd, _c, _last); _warehouse warehouses; _district districts; _customer customers;
begin
  update customers set balance = balance - _amount, ytd = ytd + _amount, payments = payments + 1,
    data = case when credit = 'BC' then left(concat_ws(' ', id, _cd, _cw, _d, _w, _amount, data), 500) else data end
    where w = _cw and d = _cd and id = _id returning * into _customer;
  update districts set ytd = ytd + _amount where w = _w and id = _d returning * into _district;
  update warehouses set ytd = ytd + _amount where id = _w returning * into _warehouse; -- The busiest row is locked last.
  insert into history values (null, _cw, _cd, _id, _w, _d, _at, _amount, _warehouse.name || '    ' || _district.name);
  return json_build_object('c', _id, 'at', _at, 'first', _customer.first, 'middle', _customer.middle, 'last', _customer.last, 'phone', _customer.phone,
    'since', _customer.since, 'credit', _customer.credit, 'ceiling', _customer.ceiling, 'discount', _customer.discount, 'balance', _customer.balance,
    'data', case when _customer.credit = 'BC' then left(_customer.data, 200) end, 'addresses', array[
      [_warehouse.street1, _warehouse.street2, _warehouse.city, _warehouse.state, _warehouse.zip],
      [_district.street1, _district.street2, _district.city, _district.state, _district.zip],
      [_customer.street1, _customer.street2, _customer.city, _customer.state, _customer.zip]]);
end $$;

create function delivery(_w int, _carrier int) returns json language plpgsql as $$
declare _at bigint := now_ms(); _o int; _c int; _sum bigint; _done int[];
begin
  for _d in 1 .. 10 loop
    delete from pending where w = _w and d = _d and o = (select o from pending where w = _w and d = _d order by o limit 1 for update) returning o into _o;
    _done[_d] := _o;
    continue when _o is null;
    update orders set carrier = _carrier where w = _w and d = _d and id = _o returning c into _c;
    with changed as (update lines set delivered = _at where w = _w and d = _d and o = _o returning amount) select sum(amount) into _sum from changed;
    update customers set balance = balance + _sum, deliveries = deliveries + 1 where w = _w and d = _d and id = _c;
  end loop;
  return to_json(_done);
end $$;

create function "orderStatus"(_w int, _d int, _c int, _last text) returns json language plpgsql stable as $$
declare _id int := customer_of(_w, _d, _c, _last); _customer record; _order record;
begin
  select first, middle, last, balance into _customer from customers where w = _w and d = _d and id = _id;
  select id, at, carrier into _order from orders where w = _w and d = _d and c = _id order by id desc limit 1;
  return json_build_object('c', _id, 'first', _customer.first, 'middle', _customer.middle, 'last', _customer.last, 'balance', _customer.balance,
    'o', _order.id, 'at', _order.at, 'carrier', _order.carrier,
    'lines', (select json_agg(l) from (select item, supplier, quantity, amount, delivered from lines where w = _w and d = _d and o = _order.id order by number) l));
end $$;

create function "stockLevel"(_w int, _d int, _threshold int) returns json language plpgsql stable as $$
declare _next int := (select next from districts where w = _w and id = _d);
begin
  return to_json(count(*)) from stock where w = _w and quantity < _threshold
    and item = any (array(select item from lines where w = _w and d = _d and o >= _next - 20 and o < _next));
end $$;
