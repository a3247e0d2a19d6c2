// `go run story.go <origin> <token>` uses the Go clients of OpenAPI Generator.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"story/ledger"
	"story/shop"
	"story/till"
)

var origin, token = os.Args[1], os.Args[2]
var visitor = context.Background()

func must[T any](result T, response *http.Response, err error) T {
	done(response, err)
	return result
}

func done(_ *http.Response, err error) {
	if err != nil {
		panic(err)
	}
}

// modelOf returns the body of a refusal, as the client has decoded it.
func modelOf[T any](err error) T {
	var refusal interface{ Model() any }
	if !errors.As(err, &refusal) || refusal.Model() == nil {
		panic(err)
	}
	return refusal.Model().(T)
}

func buySeats() {
	configuration := shop.NewConfiguration()
	configuration.Servers[0].URL = origin + "/shop"
	client := shop.NewAPIClient(configuration)
	user := context.WithValue(visitor, shop.ContextAccessToken, token)
	hold := func(ctx context.Context, seat string) (*http.Response, error) {
		return client.CommandsAPI.Hold(ctx).HoldInput(shop.HoldInput{Seat: seat}).Execute()
	}
	fmt.Println("seats", len(must(client.QueriesAPI.Seats(visitor).Execute())))
	response, err := hold(visitor, "X1")
	fmt.Println("visitor", response.StatusCode, modelOf[shop.CallError](err).Code)
	for _, seat := range []string{"X1", "X2", "X3"} {
		done(hold(user, seat))
	}
	response, err = hold(user, "X1")
	fmt.Println("taken", response.StatusCode, modelOf[shop.Rejection](err).Code)
	holds := must(client.QueriesAPI.MyHolds(user).Execute())
	fmt.Println("holds", holds[0].Seat, holds[1].Seat, holds[2].Seat)
	for range 2 {
		order := must(client.CommandsAPI.Buy(user).BuyInput(shop.BuyInput{Card: "visa"}).IdempotencyKey("order-1").Execute())
		fmt.Printf("bought %.0f %.0f\n", order.Id, order.Amount)
	}
	for {
		order := must(client.QueriesAPI.MyOrders(user).MyOrdersInput(shop.MyOrdersInput{}).Execute()).Rows[0]
		if order.Status != "paying" {
			fmt.Printf("%s %.0f %.0f %s\n", order.Status, order.Id, order.Amount, order.GetChargeId())
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func moveMoney() {
	configuration := ledger.NewConfiguration()
	configuration.Servers[0].URL = origin + "/ledger"
	client := ledger.NewAPIClient(configuration)
	deposit := ledger.DepositInput{Account: "ada", Amount: ledger.TaggedBigInt{Bigint: fmt.Sprint(1<<53 + 1)}}
	fmt.Println("deposited", must(client.CommandsAPI.Deposit(visitor).DepositInput(deposit).Execute()).Balance.Bigint)
	transfer := func(from, to string) ledger.ApiTransferRequest {
		input := ledger.TransferInput{From: from, To: to, Amount: ledger.TaggedBigInt{Bigint: "123456789"}}
		return client.CommandsAPI.Transfer(visitor).TransferInput(input)
	}
	response, err := transfer("bob", "ada").Execute()
	fmt.Println("overdrawn", response.StatusCode, modelOf[ledger.Transfer409Response](err).Transfer409ResponseAnyOf.Code)
	for range 2 {
		done(transfer("ada", "bob").IdempotencyKey("transfer-1").Execute())
	}
	for _, account := range []string{"ada", "bob"} {
		input := ledger.BalanceInput{Account: account}
		fmt.Println(account, must(client.QueriesAPI.Balance(visitor).BalanceInput(input).Execute()).Bigint)
	}
}

func useTill() {
	configuration := till.NewConfiguration()
	configuration.Servers[0].URL = origin + "/till"
	client := till.NewAPIClient(configuration)
	paid := must(client.CommandsAPI.Pay(visitor).PayInput(till.PayInput{Cents: 123_456_789}).Execute())
	note := "without a note"
	if paid.HasNote() {
		note = paid.GetNote()
	}
	fmt.Printf("till %.0f %d %.0f %s\n", paid.Cents, paid.AtMs, paid.Change, note)
	_, response, err := client.CommandsAPI.Pay(visitor).PayInput(till.PayInput{Cents: -1}).Execute()
	rejection := modelOf[till.Pay409Response](err)
	fmt.Println("refused", response.StatusCode, rejection.Pay409ResponseAnyOf.Code)
	fmt.Println(must(client.QueriesAPI.Greet(visitor).Body(`"ada"`).Execute()).Text)
	stock := must(client.QueriesAPI.Stock(visitor).Execute())
	price := stock.Prices.Map[0]
	fmt.Printf("stock %s %.0f %d %d %s %.0f %s\n", price[0], price[1], stock.Sizes.Set[0], stock.Since.Date.UnixMilli(),
		stock.Shelf[0], stock.GetWeight(), stock.Categories[0].Children[0].Name)
}

func main() {
	buySeats()
	moveMoney()
	useTill()
}
