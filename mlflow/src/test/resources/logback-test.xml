<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- MLflow's client logs every request, and warns of every error status. -->
  <logger name="org.mlflow" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
