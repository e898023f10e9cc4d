<?xml version="1.0"?>
<ruleset name="Postrider">
  <description>PSR-12, PHP's own syntax check, and strict types, which PHP enforces at run time.</description>
  <rule ref="PSR12"/>
  <rule ref="Generic.PHP.Syntax"/>
  <rule ref="PSR1.Files.SideEffects">
    <exclude-pattern>*/tests/clients/php/*</exclude-pattern>
  </rule>
  <rule ref="Generic.PHP.RequireStrictTypes">
    <exclude-pattern>*/examples/recipes/*</exclude-pattern>
  </rule>
</ruleset>
