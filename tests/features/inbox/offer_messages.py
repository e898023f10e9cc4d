"""Creates a queue for the consumer `billing` and fills it, with the broker's usual client.

    offer_messages.py URL QUEUE < lines

Each line is a JSON array of an id, a key and a payload. Run it with the Python of `scripts/fetch-venv producers`.
"""

import asyncio
import json
import os
import sys

URL, QUEUE = sys.argv[1:]
MESSAGES = (json.loads(line) for line in sys.stdin)


def to_redis():
    import redis

    client = redis.from_url(URL)
    client.xgroup_create(QUEUE, "billing", "0", mkstream=True)
    for _, key, payload in MESSAGES:
        client.xadd(QUEUE, {"key": key, "value": payload})


def to_nats():
    import nats

    async def send():
        connection = await nats.connect(URL)
        stream = connection.jetstream()
        await stream.add_stream(name=QUEUE, subjects=[f"{QUEUE}.>"])
        await stream.add_consumer(QUEUE, durable_name="billing", ack_policy="explicit", ack_wait=3)
        for _, key, payload in MESSAGES:
            await stream.publish(f"{QUEUE}.{key}", payload.encode())
        await connection.close()

    asyncio.run(send())


def to_amqp():
    import pika

    with pika.BlockingConnection(pika.URLParameters(URL)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare(QUEUE, durable=True)
        for message_id, key, payload in MESSAGES:
            channel.basic_publish("", QUEUE, payload, pika.BasicProperties(message_id=message_id, correlation_id=key))


def to_kafka():
    from confluent_kafka import Producer

    producer = Producer({"bootstrap.servers": URL.removeprefix("kafka://"), "log_level": 0})
    for _, key, payload in MESSAGES:
        producer.produce(QUEUE, payload, key)
        producer.flush()


def to_sqs():
    import boto3

    sqs = boto3.client("sqs", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    queue = sqs.create_queue(QueueName=f"{QUEUE}.fifo", Attributes={"FifoQueue": "true"})["QueueUrl"]
    for message_id, key, payload in MESSAGES:
        sqs.send_message(QueueUrl=queue, MessageBody=payload, MessageGroupId=key, MessageDeduplicationId=message_id)


{"redis": to_redis, "nats": to_nats, "amqp": to_amqp, "kafka": to_kafka, "sqs": to_sqs}[URL.partition(":")[0]]()
