appId: site.muster.desktop
productName: Muster
copyright: Muster contributors, Apache-2.0
directories:
  output: dist
  buildResources: resources
# Everything but the native module is bundled into out/, so node_modules stays behind.
files:
  - out/**
  - package.json
  - "!out/**/*.map"
  - "!node_modules/**"
  - node_modules/better-sqlite3/package.json
  - node_modules/better-sqlite3/lib/**
  - node_modules/better-sqlite3/prebuilds/**
  - node_modules/better-sqlite3/LICENSE
extraResources:
  - from: playbooks
    to: playbooks
    filter: ["**/*", "!**/__pycache__/**", "!**/*.pyc", "!secrets.yml"]
  - from: resources
    to: resources
  - from: LICENSE
    to: LICENSE
asar: true
asarUnpack:
  - node_modules/better-sqlite3/**
npmRebuild: false
# Addresses such as muster://run/<id>.
protocols:
  - name: Muster run
    schemes:
      - muster
# A double click on a site file asks what it would change; nothing is recorded by it.
fileAssociations:
  - ext: muster
    name: Muster site
    description: Description of a site for Muster
    mimeType: application/x-muster-site
    role: Editor
electronFuses:
  runAsNode: false
  enableCookieEncryption: true
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  loadBrowserProcessSpecificV8Snapshot: false
  grantFileProtocolExtraPrivileges: false
linux:
  executableName: muster
  category: System
  synopsis: Brings bare Linux hosts, stage by stage, into a running RKE2 or K3s cluster
  target:
    - AppImage
    - deb
win:
  target:
    - nsis
mac:
  category: public.app-category.developer-tools
  target:
    - dmg
