"""Shops for as long as the faults last, and then compares the confirmed orders with the provider's charges."""
import http.client
import json
import os
import threading
import time
import urllib.request
from collections import Counter
from typing import Any

import pytest

PAYMENTS_URL = "https://pay.example.com"


def call(url: str, form: bytes | None = None) -> Any:
    """Tries again after an error, as a customer would, and gives up after two minutes."""
    deadline = time.monotonic() + 120
    while True:
        try:
            with urllib.request.urlopen(url, form, timeout=10) as response:
                return json.load(response)
        except (OSError, ValueError, http.client.HTTPException):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def buy() -> int:
    order: int = call("http://app:8000/orders", b"item=book")["order"]
    call(f"http://app:8000/orders/{order}/payment", b"")
    return order


@pytest.mark.orrery("production.json5", runs=40)
def test_each_order_is_charged_once() -> None:
    # This request is answered once the faults have ended and the servers are ready.
    faults = threading.Thread(target=urllib.request.urlopen, args=[os.environ["ORRERY_CONTROL"] + "/healed"])
    faults.start()
    paid = []
    while faults.is_alive():
        paid.append(buy())
        time.sleep(1)
    paid.append(buy())

    charges = Counter(charge["order"] for charge in call(PAYMENTS_URL + "/charges"))
    for order in paid:
        assert charges[order] == 1, f"order {order} was charged {charges[order]} times"
    assert len(charges) == len(paid), "an order was charged that nobody paid"
