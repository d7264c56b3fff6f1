<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.flowcut</groupId>
    <artifactId>flowcut</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>flowcut-workflows</artifactId>
  <name>FlowCut workflows</name>
  <description>What happens, in what order, and what is retried: deterministic Temporal workflows, requests and config.</description>

  <properties>
    <!-- What docs/applications.md calls public; tools/release/release_test.py compares the pages with its list. -->
    <javadoc.sources>**/api/*.java,**/TaskQueues.java,**/ArtifactRef.java,**/GpuUse.java,**/Progress.java,**/AssemblyResult.java,**/FailureReport.java,**/LabellingControls.java,**/RunningVideo.java,**/VideoOutcome.java,**/ContestScores.java,**/StepReport.java,**/TrainingControls.java,**/TrainingProgress.java,**/Validation.java,**/workflows/package-info.java,**/assembly/package-info.java,**/dataset/package-info.java,**/training/package-info.java</javadoc.sources>
  </properties>

  <dependencies>
    <!-- Temporal brings an older Jackson, and applications do not inherit the versions that the parent manages. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jdk8</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
    </dependency>
    <dependency>
      <groupId>io.temporal</groupId>
      <artifactId>temporal-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.temporal</groupId>
      <artifactId>temporal-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.victools</groupId>
      <artifactId>jsonschema-generator</artifactId>
      <version>${victools.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
