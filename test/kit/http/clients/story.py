"""`python story.py <origin> <token>` uses the clients of openapi-python-client."""

import sys
import time

import ledger
import shop
import till
from ledger.api.commands import deposit, transfer
from ledger.api.queries import balance
from ledger.models import BalanceInput, DepositInput, TaggedBigInt, TransferInput
from shop.api.commands import buy, hold
from shop.api.queries import my_holds, my_orders, seats
from shop.models import BuyInput, HoldInput, MyOrdersInput
from till.api.commands import pay
from till.api.queries import greet, stock
from till.models import PayInput
from till.types import UNSET

origin, token = sys.argv[1:]
HEADERS = {"Accept": "application/json; json=openapi"}


def refusal(label, response):
    print(label, int(response.status_code), response.parsed.code)


def buy_seats():
    visitor = shop.Client(f"{origin}/shop", headers=HEADERS)
    client = shop.AuthenticatedClient(f"{origin}/shop", token, headers=HEADERS)
    print("seats", len(seats.sync(client=visitor)))
    refusal("visitor", hold.sync_detailed(client=visitor, body=HoldInput("X1")))
    for seat in ["X1", "X2", "X3"]:
        hold.sync(client=client, body=HoldInput(seat))
    refusal("taken", hold.sync_detailed(client=client, body=HoldInput("X1")))
    print("holds", *(each.seat for each in my_holds.sync(client=client)))
    for _ in range(2):
        order = buy.sync(client=client, body=BuyInput("visa"), idempotency_key="order-1")
        print(f"bought {order.id:.0f} {order.amount:.0f}")
    while (order := my_orders.sync(client=client, body=MyOrdersInput()).rows[0]).status == "paying":
        time.sleep(0.05)
    print(f"{order.status} {order.id:.0f} {order.amount:.0f} {order.charge_id}")


def move_money():
    client = ledger.Client(f"{origin}/ledger", headers=HEADERS)
    result = deposit.sync(client=client, body=DepositInput("ada", TaggedBigInt(str(2**53 + 1))))
    print("deposited", result.balance.bigint)
    amount = TaggedBigInt("123456789")
    refusal("overdrawn", transfer.sync_detailed(client=client, body=TransferInput("bob", "ada", amount)))
    for _ in range(2):
        transfer.sync(client=client, body=TransferInput("ada", "bob", amount), idempotency_key="transfer-1")
    for account in ["ada", "bob"]:
        print(account, balance.sync(client=client, body=BalanceInput(account)).bigint)


def use_till():
    client = till.Client(f"{origin}/till", headers=HEADERS)
    paid = pay.sync(client=client, body=PayInput(123_456_789))
    print(f"till {paid.cents:.0f} {paid.at_ms} {paid.change:.0f}", "without a note" if paid.note is UNSET else paid.note)
    refusal("refused", pay.sync_detailed(client=client, body=PayInput(-1)))
    print(greet.sync(client=client, body='"ada"').text)
    found = stock.sync(client=client)
    [[name, price]] = found.prices.map_
    since = round(1000 * found.since.date.timestamp())
    category = found.categories[0].children[0].name
    print(f"stock {name} {price:.0f} {found.sizes.set_[0]} {since} {found.shelf[0]} {found.weight:.0f} {category}")


buy_seats()
move_money()
use_till()
