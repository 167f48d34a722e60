# The image for kubernetes.yaml: Orrery, your servers and your repository. Copy it and Dockerfile.dockerignore to the
# root of that, and replace the packages and the base, which stands for an image from Orrery's release workflow.
#   docker build -t registry.example/simulation .
# Replay a finding in the image that found it:
#   docker run --rm --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
#     registry.example/simulation orrery replay /app/simulation/swarm.json5@SEED --allow-scenario
FROM ghcr.io/OWNER/orrery:0.6.0
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql python3-psycopg2 \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --create-home --uid 1000 tester
COPY --chown=1000:1000 . /app
USER 1000
WORKDIR /home/tester
