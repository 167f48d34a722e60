"""Prints the digests that must be the same on every x86-64 machine."""
from pathlib import Path

from lab import main, report_of, run


def pinned():
    scenarios = sorted(Path().glob("*.digests"))
    assert scenarios
    for path in scenarios:
        seed, digest = path.read_text().split()[:2]
        assert report_of(f"{path.stem}.json5", seed)["digest"] == digest, path.stem
    return f"{len(scenarios)} scenarios"


def c():
    digest, log = run(["./machine"])
    assert "fact model" in log
    return digest


def go():
    return run(["./fan", "http://store:7000"], ["./fan"])[0]


def python():
    return run(["python3", "-S", "orders.py"])[0]


def java():
    command = ["/usr/lib/jvm/java-17-openjdk-amd64/bin/java", "-XX:TieredStopAtLevel=1", "-Xmx64m",
               "-cp", "/scenario", "Hashes"]
    return run([*command, "store"], command)[0]


main([pinned, c, go, python, java])
