package io.flowcut.worker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.training.experiments.TrackingServer;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.StandardPipeline;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretsTest {
    @Test
    void whatHoldsTheEnvironmentDoesNotPrintIt() {
        Map<String, String> environment = Map.of("MLFLOW_TRACKING_TOKEN", "s3cret", "HF_TOKEN", "s3cret");
        RequestActivitiesImpl requests = new RequestActivitiesImpl(null, FlowCutConfig.DEFAULT, environment);
        List<Object> holders = List.of(
                requests,
                new SelfTrainActivitiesImpl(requests, null),
                new SelectActivitiesImpl(requests, null, null),
                new RequestPipeline(new StandardPipeline(environment), environment),
                new ConfigLoader(environment),
                new TrackingServer(environment, "1", "commit"),
                HubOptions.of(environment));

        assertThat(holders).allSatisfy(holder -> assertThat(holder.toString()).doesNotContain("s3cret"));
    }
}
