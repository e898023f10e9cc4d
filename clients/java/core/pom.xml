<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.postrider</groupId>
    <artifactId>postrider-parent</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>postrider</artifactId>
  <description>Postrider's outbox, jobs and inbox on a JDBC connection</description>
  <dependencies>
    <dependency>
      <groupId>org.liquibase</groupId>
      <artifactId>liquibase-core</artifactId>
      <version>4.33.0</version>
      <optional>true</optional>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- The statements of the program's migrations, which tests/clients/frameworks/schema_test.py keeps current. -->
      <resource>
        <directory>../../python/postrider/_schema</directory>
        <targetPath>io/postrider/schema</targetPath>
        <includes>
          <include>postgres.json</include>
          <include>mysql.json</include>
          <include>mariadb.json</include>
        </includes>
      </resource>
      <resource>
        <directory>../../..</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
