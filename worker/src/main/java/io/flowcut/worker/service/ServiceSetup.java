package io.flowcut.worker.service;

import io.flowcut.worker.config.WorkerConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.RunSummary.Versions;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.deployment.v1.WorkerDeploymentInfo.WorkerDeploymentVersionSummary;
import io.temporal.api.enums.v1.IndexedValueType;
import io.temporal.api.enums.v1.WorkerDeploymentVersionStatus;
import io.temporal.api.operatorservice.v1.AddSearchAttributesRequest;
import io.temporal.api.operatorservice.v1.ListSearchAttributesRequest;
import io.temporal.api.workflowservice.v1.DeleteWorkerDeploymentVersionRequest;
import io.temporal.api.workflowservice.v1.DescribeWorkerDeploymentRequest;
import io.temporal.api.workflowservice.v1.SetWorkerDeploymentCurrentVersionRequest;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc;
import io.temporal.client.WorkflowClient;
import io.temporal.common.SearchAttributeKey;
import io.temporal.common.WorkerDeploymentVersion;
import io.temporal.serviceclient.OperatorServiceStubs;
import io.temporal.serviceclient.OperatorServiceStubsOptions;
import io.temporal.serviceclient.WorkflowServiceStubs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What has to be set up once on a Temporal service: search attributes, and the current version of a deployment. */
public final class ServiceSetup {
    private static final Logger log = LoggerFactory.getLogger(ServiceSetup.class);

    private static final List<SearchAttributeKey<?>> ATTRIBUTES =
            List.of(StagedWorkflow.DATASET, StagedWorkflow.STAGE, StagedWorkflow.STATE);

    private final String namespace;
    private final WorkflowServiceStubs stubs;
    private final OperatorServiceStubs operator;

    public ServiceSetup(WorkflowClient client) {
        namespace = client.getOptions().getNamespace();
        stubs = client.getWorkflowServiceStubs();
        operator = OperatorServiceStubs.newServiceStubs(OperatorServiceStubsOptions.newBuilder()
                .setChannel(stubs.getRawChannel())
                .setGrpcMetadataProviders(stubs.getOptions().getGrpcMetadataProviders())
                .setGrpcClientInterceptors(stubs.getOptions().getGrpcClientInterceptors())
                .validateAndBuildWithDefaults());
    }

    /** Names of our search attributes that the namespace lacks, or holds with another type. */
    private List<String> missingSearchAttributes() {
        Map<String, IndexedValueType> known = operator.blockingStub()
                .listSearchAttributes(ListSearchAttributesRequest.newBuilder()
                        .setNamespace(namespace)
                        .build())
                .getCustomAttributesMap();
        return ATTRIBUTES.stream()
                .filter(key -> known.get(key.getName()) != key.getValueType())
                .map(SearchAttributeKey::getName)
                .toList();
    }

    /**
     * Whether the namespace has all of our search attributes; a workflow that sets one which is not registered stops.
     * False also where this connection may not ask.
     */
    public boolean searchAttributesRegistered() {
        try {
            return missingSearchAttributes().isEmpty();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /**
     * Registers the search attributes that are missing.
     *
     * @return names of those that were registered now; empty when all were there
     * @throws FlowCutException of type Service when the service refuses
     */
    public List<String> registerSearchAttributes() {
        try {
            List<String> missing = missingSearchAttributes();
            if (!missing.isEmpty()) {
                AddSearchAttributesRequest.Builder request =
                        AddSearchAttributesRequest.newBuilder().setNamespace(namespace);
                ATTRIBUTES.stream()
                        .filter(key -> missing.contains(key.getName()))
                        .forEach(key -> request.putSearchAttributes(key.getName(), key.getValueType()));
                operator.blockingStub().addSearchAttributes(request.build());
            }
            return missing;
        } catch (StatusRuntimeException e) {
            String hint = e.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                            || e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? "; register FlowCutDataset, FlowCutStage and FlowCutState as Keyword in the service's console"
                    : "";
            throw new FlowCutException(
                    ErrorType.SERVICE,
                    "search attributes cannot be registered in the namespace " + namespace + ": "
                            + e.getStatus().getDescription() + hint,
                    e);
        }
    }

    /**
     * Makes a version of a deployment the one that new and auto-upgrading workflows go to, and removes those that earlier
     * upgrades have left. Its workers must have polled before.
     *
     * @return build ids of the removed versions
     * @throws FlowCutException of type Service when the service refuses
     */
    public List<String> makeCurrent(WorkerDeploymentVersion version) {
        try {
            stubs.blockingStub()
                    .setWorkerDeploymentCurrentVersion(SetWorkerDeploymentCurrentVersionRequest.newBuilder()
                            .setNamespace(namespace)
                            .setDeploymentName(version.getDeploymentName())
                            .setBuildId(version.getBuildId())
                            .setIdentity("flowcut")
                            .setIgnoreMissingTaskQueues(true)
                            .build());
            return removeUnused(version.getDeploymentName());
        } catch (StatusRuntimeException e) {
            throw new FlowCutException(
                    ErrorType.SERVICE,
                    "version " + version.getBuildId() + " of the deployment " + version.getDeploymentName()
                            + " cannot be made current: " + e.getStatus().getDescription(),
                    e);
        }
    }

    /** Removes versions without workers and workflows; the service refuses new ones when it has too many. */
    private List<String> removeUnused(String deployment) {
        WorkflowServiceGrpc.WorkflowServiceBlockingStub service = stubs.blockingStub();
        List<String> removed = new ArrayList<>();
        DescribeWorkerDeploymentRequest request = DescribeWorkerDeploymentRequest.newBuilder()
                .setNamespace(namespace)
                .setDeploymentName(deployment)
                .build();
        for (WorkerDeploymentVersionSummary version : service.describeWorkerDeployment(request)
                .getWorkerDeploymentInfo()
                .getVersionSummariesList()) {
            if (version.getStatus() != WorkerDeploymentVersionStatus.WORKER_DEPLOYMENT_VERSION_STATUS_DRAINED) {
                continue;
            }
            try {
                service.deleteWorkerDeploymentVersion(DeleteWorkerDeploymentVersionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setDeploymentVersion(version.getDeploymentVersion())
                        .setIdentity("flowcut")
                        .build());
                removed.add(version.getDeploymentVersion().getBuildId());
            } catch (StatusRuntimeException e) {
                // Its last worker has only just gone; the next upgrade removes it.
                log.debug("version {} stays: {}", version.getDeploymentVersion().getBuildId(), e.getMessage());
            }
        }
        return removed;
    }

    /** The same for workers that began to poll just now: tries again until the service has heard of them. */
    void makeCurrent(WorkerDeploymentVersion version, Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                makeCurrent(version);
                return;
            } catch (FlowCutException e) {
                if (System.nanoTime() > end) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(500);
            }
        }
    }

    /** The version of this program in its Worker Deployment, as configured; empty when the worker has no versions. */
    public static Optional<WorkerDeploymentVersion> version(WorkerConfig config) {
        if (config.deployment().isBlank()) {
            return Optional.empty();
        }
        Versions versions = BuildInfo.versions();
        String buildId = config.buildId().isBlank() ? versions.flowcut() + "-" + versions.git() : config.buildId();
        return Optional.of(new WorkerDeploymentVersion(config.deployment(), buildId));
    }
}
