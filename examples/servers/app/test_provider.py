"""Injects one fault at a chosen point. The fixture `cluster` comes with the wheel orrery-sim."""
from typing import Any

import pytest
from test_app import PAYMENTS_URL, buy, call


@pytest.mark.orrery("production.json5?faults={}", runs=1)
def test_an_error_after_the_charge(cluster: Any) -> None:
    cluster.http_error("payments", 503, when="after", request="POST /charges")
    order = buy()
    assert [charge["order"] for charge in call(PAYMENTS_URL + "/charges")] == [order]
