<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n%ex{20}</pattern>
    </encoder>
  </appender>
  <logger name="io.quorate" level="${QUORATE_LOG:-warn}"/>
  <!-- Calcite runs further code to log its plans. -->
  <logger name="io.quorate.shaded.org.apache.calcite" level="trace" additivity="false"/>
  <root level="warn">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
