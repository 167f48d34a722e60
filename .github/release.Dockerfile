# Orrery with Python and pytest, from the output of `scripts/package dist`:
#   docker build -f .github/release.Dockerfile -t orrery dist
# It has Debian's Python, so that drivers find the client libraries that apt-get installs.
FROM debian:12-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates python3 python3-pip python3-pytest python3-venv \
  && rm -rf /var/lib/apt/lists/*
RUN --mount=type=bind,target=/packages \
  pip install --no-cache-dir --no-index --break-system-packages /packages/orrery_sim-*"$(uname -m)".whl
WORKDIR /app
CMD ["orrery"]
