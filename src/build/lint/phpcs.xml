<?xml version="1.0"?>
<ruleset name="indexer-coordinator">
  <rule ref="PSR12"/>
  <rule ref="Generic.PHP.Syntax"/>
</ruleset>
