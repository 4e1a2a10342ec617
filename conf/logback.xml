<!--
  An example Logback configuration. It overrides log.format and log.level in coordinator.yaml:
    java -Dlogback.configurationFile=conf/logback.xml -jar indexer-coordinator.jar run
  Logs go to standard error, because commands such as trigger and exec use standard output.
-->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <!-- logfmt or json -->
    <encoder class="io.github.indexercoordinator.log.LineEncoder">
      <format>logfmt</format>
    </encoder>
  </appender>

  <!-- Logging must never block, or a slow reader could delay a heartbeat. -->
  <appender name="queue" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>8192</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <appender-ref ref="console" />
  </appender>

  <!-- Job output has its own queue, so that it cannot displace the node's entries. -->
  <appender name="output" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>8192</queueSize>
    <neverBlock>true</neverBlock>
    <appender-ref ref="console" />
  </appender>
  <logger name="indexer.output" additivity="false">
    <appender-ref ref="output" />
  </logger>

  <logger name="io.netty" level="INFO" />
  <!-- Suppresses a warning for each request beyond the HTTP pipelining limit. -->
  <logger name="io.netty.channel.AbstractChannelHandlerContext" level="ERROR" />
  <!-- Vert.x registers one gauge twice, which would cause a warning at each start. -->
  <logger name="io.micrometer" level="ERROR" />

  <root level="INFO">
    <appender-ref ref="queue" />
  </root>
</configuration>
