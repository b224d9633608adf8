# One-time setup:
# - On nuget.org, add a trusted publishing policy for release.yml and the environment "release", whose secret
#   NUGET_USER names the account.
# - In the repository, enable Pages from Actions and private vulnerability reporting, and let Actions create pull
#   requests.
# - After the first release, make the image and the chart public, and update the manual's installation steps.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  # Reports a bad tag, changelog, package or image within minutes, while the tests still run.
  dry-run:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # The fixtures of a release include a snapshot of etcd.
      - run: sudo tests/install.sh etcd-server etcd-client
      - run: ./release.sh --dry-run --skip-tests "$GITHUB_REF_NAME"

  # For a tag, this is the long tier. It gets no secrets.
  test:
    uses: ./.github/workflows/test.yml

  publish:
    needs: [dry-run, test]
    # The image has Docker, Helm, PostgreSQL and the GitHub CLI.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write
      id-token: write
      packages: write
      pull-requests: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: sudo tests/install.sh etcd-server etcd-client
      # Trusted publishing, since a stored key would expire between releases. This one lasts an hour, like the job.
      - uses: NuGet/login@v1
        id: nuget
        with:
          user: ${{ secrets.NUGET_USER }}
      - name: Release
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}
          NUGET_API_KEY: ${{ steps.nuget.outputs.NUGET_API_KEY }}
        run: REGISTRY="ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" ./release.sh --skip-tests "$GITHUB_REF_NAME"
