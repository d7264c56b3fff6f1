package io.flowcut.worker.service;

import io.flowcut.worker.config.WorkerConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.OutputSummary.Versions;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.IndexedValueType;
import io.temporal.api.enums.v1.WorkerDeploymentVersionStatus;
import io.temporal.api.operatorservice.v1.AddSearchAttributesRequest;
import io.temporal.api.operatorservice.v1.ListSearchAttributesRequest;
import io.temporal.api.workflowservice.v1.DeleteWorkerDeploymentVersionRequest;
import io.temporal.api.workflowservice.v1.DescribeNamespaceRequest;
import io.temporal.api.workflowservice.v1.DescribeWorkerDeploymentRequest;
import io.temporal.api.workflowservice.v1.SetWorkerDeploymentCurrentVersionRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.common.SearchAttributeKey;
import io.temporal.common.WorkerDeploymentVersion;
import io.temporal.serviceclient.OperatorServiceStubs;
import io.temporal.serviceclient.OperatorServiceStubsOptions;
import io.temporal.serviceclient.WorkflowServiceStubs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** The id that the service has given the namespace; empty where this connection may not ask. */
    public String namespaceId() {
        try {
            var question = DescribeNamespaceRequest.newBuilder().setNamespace(namespace);
            return stubs.blockingStub()
                    .describeNamespace(question.build())
                    .getNamespaceInfo()
                    .getId();
        } catch (StatusRuntimeException e) {
            log.debug("the id of the namespace is not known: {}", e.getMessage());
            return "";
        }
    }

    /** Our search attributes that the namespace lacks, or holds with another type. */
    private Map<String, IndexedValueType> missingSearchAttributes() {
        var question = ListSearchAttributesRequest.newBuilder().setNamespace(namespace);
        var known = operator.blockingStub().listSearchAttributes(question.build());
        Map<String, IndexedValueType> missing = new LinkedHashMap<>();
        ATTRIBUTES.forEach(key -> missing.put(key.getName(), key.getValueType()));
        known.getCustomAttributesMap().forEach(missing::remove);
        return missing;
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
            Map<String, IndexedValueType> missing = missingSearchAttributes();
            if (!missing.isEmpty()) {
                var request = AddSearchAttributesRequest.newBuilder().setNamespace(namespace);
                operator.blockingStub()
                        .addSearchAttributes(
                                request.putAllSearchAttributes(missing).build());
            }
            return List.copyOf(missing.keySet());
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            String hint = code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNIMPLEMENTED
                    ? "; register FlowCutDataset, FlowCutStage and FlowCutState as Keyword in the service's console"
                    : "";
            throw refused("search attributes cannot be registered in the namespace " + namespace, e, hint);
        }
    }

    private static FlowCutException refused(String what, StatusRuntimeException e, String hint) {
        return new FlowCutException(ErrorType.SERVICE, what + ": " + RemoteService.reason(e) + hint, e);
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
            String which = "version " + version.getBuildId() + " of the deployment " + version.getDeploymentName();
            throw refused(which + " cannot be made current", e, "");
        }
    }

    /** Removes versions without workers and workflows; the service refuses new ones when it has too many. */
    private List<String> removeUnused(String deployment) {
        var service = stubs.blockingStub();
        var question = DescribeWorkerDeploymentRequest.newBuilder().setNamespace(namespace);
        var described = service.describeWorkerDeployment(
                question.setDeploymentName(deployment).build());
        List<String> removed = new ArrayList<>();
        for (var version : described.getWorkerDeploymentInfo().getVersionSummariesList()) {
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
