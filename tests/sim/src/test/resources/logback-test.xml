<?xml version="1.0" encoding="UTF-8"?>
<!-- Silent, because the lines of two worlds would be mixed. To see the log, repeat
     one seed with -Dquorate.log=INFO. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%-5level %logger{20} [%thread] %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${quorate.log:-OFF}">
    <appender-ref ref="console"/>
  </root>
</configuration>
