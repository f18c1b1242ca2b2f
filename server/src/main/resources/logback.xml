<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.quorate.server.logging.TextLayout"/>
    </encoder>
  </appender>
  <logger name="io.quorate" level="${QUORATE_LOG:-warn}"/>
  <!-- Audit lines and slow statements have settings of their own, whatever the level. -->
  <logger name="io.quorate.audit" level="info"/>
  <logger name="io.quorate.sql.monitor.StatementMonitor" level="warn"/>
  <!-- The bank demo counts broken connections itself: it is the one that breaks them. -->
  <logger name="com.zaxxer.hikari" level="error"/>
  <root level="warn">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
