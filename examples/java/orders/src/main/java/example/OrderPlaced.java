package example;

/** The number counts the customer's orders. */
record OrderPlaced(long orderId, long customerId, int number, long cents) {}
