# A pipeline job that compares a pull request with its base, so that no edit breaks a node that has run.
# It expects the archive of a krabka-format release in the repository.
name: check-cluster
on: pull_request
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      # If not every merge is deployed, name the tag of the last deployment instead.
      - uses: actions/checkout@v7
        with:
          ref: ${{ github.event.pull_request.base.sha }}
          path: deployed
      - run: tar -xzf krabka-format-*-x86_64-linux.tar.gz --strip-components=1
      # Keep the step that suits the repository: plain files, a Helm chart, or a Kustomize overlay.
      - if: ${{ !hashFiles('chart/Chart.yaml', 'overlays/prod/kustomization.yaml') }}
        run: ./krabka-format check --strict --github --against deployed .
      - if: hashFiles('deployed/chart/Chart.yaml')
        shell: bash
        run: |
          helm template kafka deployed/chart >"$RUNNER_TEMP/old.yaml"
          helm template kafka chart | ./krabka-format check --strict --against "$RUNNER_TEMP/old.yaml" -
      - if: hashFiles('deployed/overlays/prod/kustomization.yaml')
        shell: bash
        run: |
          kubectl kustomize deployed/overlays/prod >"$RUNNER_TEMP/old.yaml"
          kubectl kustomize overlays/prod | ./krabka-format check --strict --against "$RUNNER_TEMP/old.yaml" -
