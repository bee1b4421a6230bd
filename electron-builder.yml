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
# A double click on a site file shows what it would change, and saves nothing.
fileAssociations:
  - ext: muster
    name: Muster site
    description: Muster site file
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
  # Names the launcher entry and its window class after desktopName in package.json.
  syncDesktopName: true
  category: System
  synopsis: Installs RKE2 and K3s clusters on bare Linux hosts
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
