<?xml version="1.0" encoding="UTF-8"?>
<!-- Silent, because two worlds that log at once meet at the lock of the log. To see the log, repeat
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
