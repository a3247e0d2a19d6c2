import '../../samples/shop/src/shop.test.ts';
