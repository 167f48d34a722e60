# Tests your servers for every change. Include it from .gitlab-ci.yml, and replace the packages, the scenario, and
# the image, which stands for one that Orrery's release workflow has built.
# A job cannot set its own security options. A runner that is not privileged needs this in its config.toml:
#   [runners.docker]
#     security_opt = ["seccomp:unconfined", "apparmor:unconfined"]
# A host with Ubuntu 24.04 also needs: sysctl kernel.apparmor_restrict_unprivileged_userns=0
simulation:
  image: ghcr.io/OWNER/orrery:0.6.0
  timeout: 30m
  variables: { DEBIAN_FRONTEND: noninteractive }
  before_script:
    - apt-get update && apt-get install -y --no-install-recommends postgresql python3-psycopg2
  script:
    - orrery doctor --require-servers
    - orrery fuzz simulation/swarm.json5 --allow-scenario --for 4m
      --seed-from "$CI_COMMIT_SHA" --results findings.jsonl --junit junit.xml --output report.html
  artifacts:
    when: always
    paths: [findings.jsonl, report.html, .orrery/runs/]
    reports: { junit: junit.xml }
