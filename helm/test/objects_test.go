package helmtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func deploymentOf(t *testing.T, objects []object, name string) appsv1.Deployment {
	t.Helper()
	var typed appsv1.Deployment
	decode(t, find(t, objects, "Deployment", name), &typed)
	return typed
}

// settings is the configuration file of a ConfigMap.
func settings(t *testing.T, objects []object, name string) map[string]map[string]any {
	t.Helper()
	var typed corev1.ConfigMap
	decode(t, find(t, objects, "ConfigMap", name), &typed)
	var sections map[string]map[string]any
	if err := yaml.UnmarshalStrict([]byte(typed.Data["flowcut.yaml"]), &sections); err != nil {
		t.Fatal(err)
	}
	return sections
}

// configOf is the name of the ConfigMap that a pod reads.
func configOf(each pod) string {
	for _, volume := range each.template.Spec.Volumes {
		if volume.ConfigMap != nil {
			return volume.ConfigMap.Name
		}
	}
	return ""
}

func variables(container corev1.Container) map[string]corev1.EnvVar {
	all := map[string]corev1.EnvVar{}
	for _, each := range container.Env {
		all[each.Name] = each
	}
	return all
}

// The pod is killed after the worker's own grace period, never within it.
func TestGracePeriodFollowsTheDrain(t *testing.T) {
	for _, example := range examples {
		objects := render(t, example)
		for _, each := range pods(t, objects) {
			if !each.endless {
				continue
			}
			pause := int64(0)
			if hook := each.template.Spec.Containers[0].Lifecycle; hook != nil {
				pause = hook.PreStop.Sleep.Seconds
			}
			drain := int64(settings(t, objects, configOf(each))["worker"]["gracePeriod"].(float64))
			given := *each.template.Spec.TerminationGracePeriodSeconds
			if given < pause+drain+10 {
				t.Errorf("%s, %s: %d s for a pause of %d s and a drain of %d s", example, each.owner, given, pause, drain)
			}
		}
	}
	gpu := workerOf(t, render(t, "gpu-keda"), release+"-flowcut-gpu")
	if given := *gpu.Spec.TerminationGracePeriodSeconds; given != 13+15 {
		t.Errorf("gpu: %d s", given)
	}
}

func TestPoolsAreAsTheValuesSay(t *testing.T) {
	objects := render(t, "gpu-keda")
	gpu := workerOf(t, objects, release+"-flowcut-gpu")
	spec := gpu.Spec
	worker := spec.Containers[0]
	if expected := []string{"worker", "--queues", "gpu,training", "--config", "/etc/flowcut/config/flowcut.yaml", "--until-idle", "300"}; !slices.Equal(worker.Args, expected) {
		t.Errorf("arguments %v", worker.Args)
	}
	if amount := worker.Resources.Limits["nvidia.com/gpu"]; amount.Value() != 1 {
		t.Errorf("%v GPUs", amount)
	}
	if worker.Image != "registry.example.com/flowcut:0.9.0-cuda" {
		t.Errorf("image %s", worker.Image)
	}
	if len(spec.Tolerations) != 2 || spec.NodeSelector["cloud.google.com/gke-spot"] != "true" {
		t.Errorf("tolerations %v, nodes %v", spec.Tolerations, spec.NodeSelector)
	}
	if deploymentOf(t, render(t, "everything"), "labelling-cpu").Spec.Replicas != nil {
		t.Error("replicas are set beside an autoscaler, and would undo it at every upgrade")
	}
	if len(spec.InitContainers) != 4 || !slices.Contains(spec.InitContainers[0].Args, "s3://models/raft-large") {
		t.Errorf("init containers %v", spec.InitContainers)
	}
	for _, constraint := range spec.TopologySpreadConstraints {
		if constraint.LabelSelector.MatchLabels["flowcut.io/pool"] != "gpu" {
			t.Errorf("spread over %v", constraint.LabelSelector)
		}
	}
	if variables(worker)["JDK_JAVA_OPTIONS"].Value != "-Xmx6g" {
		t.Errorf("options of Java %v", variables(worker)["JDK_JAVA_OPTIONS"])
	}
	own := settings(t, objects, release+"-flowcut-gpu")
	if own["worker"]["gracePeriod"] != float64(13) || own["flow"]["model"] != "raft-large" {
		t.Errorf("configuration %v", own)
	}
	if settings(t, objects, release+"-flowcut-cpu")["worker"]["gracePeriod"] == float64(13) {
		t.Error("the settings of one pool reached another")
	}
	cpu := deploymentOf(t, objects, release+"-flowcut-cpu")
	if cpu.Spec.Template.Annotations["flowcut.io/config"] == gpu.Annotations["flowcut.io/config"] {
		t.Error("the pods do not change with their configuration")
	}
	if all := render(t, "everything"); count(all, "Deployment") != 2 || count(all, "ScaledJob") != 1 {
		t.Error("everything: a disabled pool is deployed, or an enabled one is not")
	}
}

// Probes ask where the worker listens, and listening reaches them.
func TestProbesMeetTheEndpoint(t *testing.T) {
	for _, example := range examples {
		objects := render(t, example)
		for _, each := range pods(t, objects) {
			if !each.endless {
				continue
			}
			worker := each.template.Spec.Containers[0]
			metrics := settings(t, objects, configOf(each))["metrics"]
			if float64(worker.Ports[0].ContainerPort) != metrics["port"] || metrics["address"] != "0.0.0.0" {
				t.Errorf("%s: %v against %v", each.owner, worker.Ports, metrics)
			}
			paths := []string{worker.StartupProbe.HTTPGet.Path, worker.LivenessProbe.HTTPGet.Path, worker.ReadinessProbe.HTTPGet.Path}
			if !slices.Equal(paths, []string{"/healthz", "/healthz", "/readyz"}) {
				t.Errorf("%s: %v", each.owner, paths)
			}
		}
	}
}

// The cache leaves a tenth of its volume for what is written and not yet in S3, unless a limit is given.
func TestCacheFitsItsVolume(t *testing.T) {
	limit := settings(t, render(t, "default"), release+"-flowcut-cpu")["storage"]["scratchLimit"]
	if limit != float64(20*(1<<30)*9/10) {
		t.Errorf("limit %v", limit)
	}
	given := settings(t, render(t, "everything"), "labelling-cpu")["storage"]["scratchLimit"]
	if given != float64(100_000_000_000) {
		t.Errorf("limit %v", given)
	}
	spec := deploymentOf(t, render(t, "everything"), "labelling-cpu").Spec.Template.Spec
	for _, volume := range spec.Volumes {
		if volume.Name == "cache" && volume.Ephemeral == nil || volume.Name == "models" && volume.PersistentVolumeClaim == nil {
			t.Errorf("volume %v", volume)
		}
	}
}

// A node is given no more workers than its disk has room for: /tmp, cache and models on it, and logs.
func TestDiskIsReserved(t *testing.T) {
	for _, each := range []struct{ example, pool, size string }{
		{"default", release + "-flowcut-cpu", "23Gi"},
		{"gpu-keda", release + "-flowcut-gpu", "33Gi"},
		{"everything", "labelling-cpu", "3Gi"},
		{"everything", "labelling-gpu", "60Gi"},
		{"everything", "labelling-training", "23Gi"},
	} {
		spec := workerOf(t, render(t, each.example), each.pool).Spec
		for _, container := range append(spec.InitContainers, spec.Containers...) {
			resources := container.Resources
			if got := resources.Requests.StorageEphemeral().String(); got != each.size {
				t.Errorf("%s, %s: %s requests %s", each.example, each.pool, container.Name, got)
			}
			if got := resources.Limits.StorageEphemeral().String(); got != each.size {
				t.Errorf("%s, %s: %s is limited to %s", each.example, each.pool, container.Name, got)
			}
		}
	}
}

func TestCredentialsComeFromSecrets(t *testing.T) {
	objects := render(t, "mtls-secrets")
	worker := deploymentOf(t, objects, release+"-flowcut-cpu").Spec.Template.Spec.Containers[0]
	env := variables(worker)
	for name, expected := range map[string]string{
		"TEMPORAL_ADDRESS":                 "flowcut.a1b2c.tmprl.cloud:7233",
		"TEMPORAL_NAMESPACE":               "flowcut.a1b2c",
		"TEMPORAL_TLS":                     "true",
		"TEMPORAL_TLS_SERVER_NAME":         "flowcut.a1b2c.tmprl.cloud",
		"TEMPORAL_TLS_SERVER_CA_CERT_PATH": "/etc/flowcut/temporal-tls/ca.crt",
		"TEMPORAL_TLS_CLIENT_CERT_PATH":    "/etc/flowcut/temporal-tls/tls.crt",
		"TEMPORAL_TLS_CLIENT_KEY_PATH":     "/etc/flowcut/temporal-tls/tls.key",
		"FLOWCUT_PAYLOAD_KEYS_FILE":        "/etc/flowcut/payload-keys/keys",
		"MLFLOW_TRACKING_URI":              "http://mlflow.mlflow.svc:5000",
	} {
		if env[name].Value != expected {
			t.Errorf("%s is %q", name, env[name].Value)
		}
	}
	for name, secret := range map[string]string{
		"AWS_ACCESS_KEY_ID": "flowcut-s3", "AWS_SECRET_ACCESS_KEY": "flowcut-s3",
		"MLFLOW_TRACKING_USERNAME": "flowcut-mlflow", "MLFLOW_TRACKING_PASSWORD": "flowcut-mlflow",
	} {
		from := env[name].ValueFrom
		if from == nil || from.SecretKeyRef == nil || from.SecretKeyRef.Name != secret {
			t.Errorf("%s is not from %s", name, secret)
		}
	}
	everything := variables(workerOf(t, render(t, "everything"), "labelling-gpu").Spec.Containers[0])
	if from := everything["TEMPORAL_API_KEY"].ValueFrom; from == nil || from.SecretKeyRef.Name != "temporal-api-key" {
		t.Error("no API key")
	}
	if _, also := everything["MLFLOW_TRACKING_PASSWORD"]; also || everything["MLFLOW_TRACKING_TOKEN"].ValueFrom == nil {
		t.Error("a token replaces the password of MLflow")
	}
}

// parameter finds the parameters of KEDA's Temporal scaler in its source.
var parameter = regexp.MustCompile("`keda:\"name=(\\w+),\\s*order=([\\w;]+)([^`]*)\"`")

// What the triggers say is what the scaler reads.
func TestScalerKnowsItsParameters(t *testing.T) {
	source := moduleFile(t, "github.com/kedacore/keda/v2", "pkg/scalers/temporal_scaler.go")
	known := map[string]string{}
	for _, found := range parameter.FindAllStringSubmatch(string(source), -1) {
		if !strings.Contains(found[3], "deprecated=") {
			known[found[1]] = found[2]
		}
	}
	if len(known) < 15 {
		t.Fatalf("only %v found in the source of the scaler", known)
	}
	triggers := 0
	for _, example := range examples {
		for _, each := range render(t, example) {
			if each.GetKind() == "TriggerAuthentication" {
				for _, ref := range each.Object["spec"].(map[string]any)["secretTargetRef"].([]any) {
					if name := ref.(map[string]any)["parameter"].(string); !strings.Contains(known[name], "authParams") {
						t.Errorf("%s: the scaler takes no %s from an authentication", example, name)
					}
				}
			}
			if each.GetKind() != "ScaledJob" {
				continue
			}
			for _, trigger := range each.Object["spec"].(map[string]any)["triggers"].([]any) {
				triggers++
				if kind := trigger.(map[string]any)["type"]; kind != "temporal" {
					t.Errorf("trigger of type %v", kind)
				}
				for name := range trigger.(map[string]any)["metadata"].(map[string]any) {
					if !strings.Contains(known[name], "triggerMetadata") {
						t.Errorf("%s: the scaler knows no %s", example, name)
					}
				}
			}
		}
	}
	if triggers < 4 {
		t.Errorf("%d triggers", triggers)
	}
}

// The chart refuses TLS for KEDA without a client certificate and an API key because of these lines of the scaler: past them it
// speaks plain text, whatever enableTLS says.
func TestScalerSpeaksTlsOnlyWithCredentials(t *testing.T) {
	source := moduleFile(t, "github.com/kedacore/keda/v2", "pkg/scalers/temporal_scaler.go")
	parsed, err := parser.ParseFile(token.NewFileSet(), "temporal_scaler.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	function, is := parsed.Scope.Lookup("buildTemporalTLSConfig").Decl.(*ast.FuncDecl)
	if !is {
		t.Fatal("the scaler sets up TLS elsewhere")
	}
	var steps []string
	for _, statement := range function.Body.List {
		if condition, is := statement.(*ast.IfStmt); is {
			statement = &ast.ExprStmt{X: condition.Cond}
		}
		var text bytes.Buffer
		if err := printer.Fprint(&text, token.NewFileSet(), statement); err != nil {
			t.Fatal(err)
		}
		steps = append(steps, text.String())
	}
	if expected := []string{`meta.Cert != "" && meta.Key != ""`, `meta.APIKey != ""`, "return nil, nil"}; !slices.Equal(steps, expected) {
		t.Errorf("TLS depends on %q", steps)
	}
}

// What is refused without credentials is taken with any of them, and where KEDA starts nothing.
func TestKedaWithTls(t *testing.T) {
	for _, more := range [][]string{
		{"--set", "temporal.tls.existingSecret=client"},
		{"--set", "temporal.apiKey.existingSecret=key"},
		{"--set", "pools.cpu.autoscaling.maxReplicas=1"},
		{"--set", "pools.cpu.autoscaling.type=none"},
	} {
		arguments := append([]string{"--set", "temporal.tls.enabled=true", "--set", "pools.cpu.autoscaling.type=keda"}, more...)
		if _, err := template("default", arguments...); err != nil {
			t.Errorf("%v: %v", more, err)
		}
	}
}

// KEDA asks Temporal for a queue by the name that the program gives it there.
func TestKedaWatchesTheQueuesThatWorkersPoll(t *testing.T) {
	names, err := os.ReadFile("../../workflows/src/main/java/io/flowcut/workflows/TaskQueues.java")
	if err != nil {
		t.Fatal(err)
	}
	for _, pool := range []string{"cpu", "gpu", "ondemand"} {
		job := find(t, render(t, "gpu-keda"), "ScaledJob", release+"-flowcut-"+pool).Object["spec"].(map[string]any)
		for _, trigger := range job["triggers"].([]any) {
			queue := trigger.(map[string]any)["metadata"].(map[string]any)["taskQueue"].(string)
			if !bytes.Contains(names, []byte(`"`+queue+`"`)) {
				t.Errorf("the pool %s is scaled by %s, which no worker polls", pool, queue)
			}
		}
	}
}

func TestTheDefaultMethodNeedsTheCpuQueueAlone(t *testing.T) {
	objects := render(t, "default", "--set", "pools.cpu.queues={cpu}", "--set", "config.features.model=motion")
	arguments := deploymentOf(t, objects, release+"-flowcut-cpu").Spec.Template.Spec.Containers[0].Args
	if !slices.Equal(arguments[:3], []string{"worker", "--queues", "cpu"}) {
		t.Errorf("started with %q", arguments)
	}
}

// GKE mounts the NVIDIA driver at /usr/local/nvidia. A variable of a pod would replace the image's, and cannot extend it.
func TestGpuPodsKeepTheLibraryPathOfTheirImage(t *testing.T) {
	dockerfile, err := os.ReadFile("../../worker/Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`LD_LIBRARY_PATH=\S*/usr/local/nvidia/lib64`).Match(dockerfile) {
		t.Error("the image does not look for the driver where GKE mounts it")
	}
	if !regexp.MustCompile(` PATH=\S*/usr/local/nvidia/bin`).Match(dockerfile) {
		t.Error("the image does not look for nvidia-smi where GKE mounts it")
	}
	for _, example := range examples {
		for _, each := range render(t, example) {
			if bytes.Contains(each.text, []byte("LD_LIBRARY_PATH")) {
				t.Errorf("%s: %s replaces the library path of its image", example, each.GetName())
			}
		}
	}
}

func TestAChangeOfTheScalingStopsNoWorker(t *testing.T) {
	name := release + "-flowcut-cpu"
	before := deploymentOf(t, render(t, "gpu-keda"), name).Spec.Template
	for change, paused := range map[string]string{
		"maxReplicas=5": "", "minReplicas=2": "", "backlogPerReplica=9": "", "cooldownPeriod=60": "", "maxReplicas=1": "true",
	} {
		objects := render(t, "gpu-keda", "--set", "pools.cpu.autoscaling."+change, "--set", "commonAnnotations.team=vision")
		scaled := find(t, objects, "ScaledJob", name)
		spec := scaled.Object["spec"].(map[string]any)
		if spec["rollout"].(map[string]any)["strategy"] != "gradual" || spec["maxReplicaCount"].(float64) < 1 {
			t.Errorf("%s: rollout %v of up to %v workers", change, spec["rollout"], spec["maxReplicaCount"])
		}
		if notes := scaled.GetAnnotations(); notes["autoscaling.keda.sh/paused"] != paused || notes["team"] != "vision" {
			t.Errorf("%s: annotations %v", change, notes)
		}
		after := deploymentOf(t, render(t, "gpu-keda", "--set", "pools.cpu.autoscaling."+change), name).Spec.Template
		if !reflect.DeepEqual(before, after) {
			t.Errorf("%s replaces the pods of the Deployment", change)
		}
	}
}

func TestAutoscalers(t *testing.T) {
	gpu := find(t, render(t, "gpu-keda"), "ScaledJob", release+"-flowcut-gpu").Object["spec"].(map[string]any)
	trigger := gpu["triggers"].([]any)[0].(map[string]any)["metadata"].(map[string]any)
	for name, expected := range map[string]string{"taskQueue": "flowcut-gpu", "queueTypes": "activity", "targetQueueSize": "3",
		"enableTLS": "false"} {
		if trigger[name] != expected {
			t.Errorf("%s is %v", name, trigger[name])
		}
	}
	if gpu["maxReplicaCount"] != float64(16) {
		t.Errorf("up to %v workers", gpu["maxReplicaCount"])
	}
	cpu := find(t, render(t, "gpu-keda"), "ScaledJob", release+"-flowcut-cpu").Object["spec"].(map[string]any)
	lasting := deploymentOf(t, render(t, "gpu-keda"), release+"-flowcut-cpu")
	if cpu["maxReplicaCount"] != float64(39) || *lasting.Spec.Replicas != 1 {
		t.Errorf("%v beside %d that last", cpu["maxReplicaCount"], *lasting.Spec.Replicas)
	}
	secured := find(t, render(t, "mtls-secrets"), "ScaledJob", release+"-flowcut-cpu").Object["spec"].(map[string]any)
	for _, each := range secured["triggers"].([]any) {
		ref := each.(map[string]any)["authenticationRef"].(map[string]any)["name"].(string)
		find(t, render(t, "mtls-secrets"), "TriggerAuthentication", ref)
	}
	var plain autoscalingv2.HorizontalPodAutoscaler
	decode(t, find(t, render(t, "everything"), "HorizontalPodAutoscaler", "labelling-cpu"), &plain)
	if *plain.Spec.MinReplicas != 2 || plain.Spec.MaxReplicas != 20 || *plain.Spec.Metrics[0].Resource.Target.AverageUtilization != 80 {
		t.Errorf("%v", plain.Spec)
	}
}

// A length of a queue says nothing of what is in work, on this queue or on those of hosts; and a workflow that runs may need no
// GPU. So nothing is taken away for a short queue, and nothing is started for a workflow.
func TestKedaTakesNoWorkerFromItsWork(t *testing.T) {
	for _, example := range examples {
		for _, each := range render(t, example) {
			switch each.GetKind() {
			case "ScaledObject":
				t.Errorf("%s: %s is scaled down while it works", example, each.GetName())
			case "ScaledJob":
				if args := workerOf(t, []object{each}, each.GetName()).Spec.Containers[0].Args; !slices.Contains(args, "--until-idle") {
					t.Errorf("%s: %s never ends: %v", example, each.GetName(), args)
				}
				if strings.Contains(string(each.text), "includeRunningWorkflowCount") {
					t.Errorf("%s: %s starts for workflows that may need nothing of it", example, each.GetName())
				}
				if strings.Contains(string(each.text), "workerDeployment") {
					t.Errorf("%s: %s does not see what waits for a version that had no worker yet", example, each.GetName())
				}
			}
		}
	}
}

func TestNetworkPolicyLetsThroughWhatIsNeeded(t *testing.T) {
	var typed networkingv1.NetworkPolicy
	decode(t, find(t, render(t, "everything"), "NetworkPolicy", "labelling"), &typed)
	ports := map[string]bool{}
	for _, rule := range typed.Spec.Egress {
		for _, port := range rule.Ports {
			ports[port.Port.String()] = true
		}
	}
	for _, port := range []string{"53", "7233", "443", "9000", "5000", "4317", "4318"} {
		if !ports[port] {
			t.Errorf("port %s is closed", port)
		}
	}
	if len(typed.Spec.Ingress) != 2 || typed.Spec.Ingress[0].Ports[0].Port.String() != "metrics" {
		t.Errorf("ingress %v", typed.Spec.Ingress)
	}
}

func TestOnlyTheMonitoringNamespaceReadsTheMetricsByDefault(t *testing.T) {
	var policy networkingv1.NetworkPolicy
	decode(t, find(t, render(t, "default"), "NetworkPolicy", release+"-flowcut"), &policy)
	rules := policy.Spec.Ingress
	if len(rules) != 1 || len(rules[0].From) != 1 ||
		metav1.FormatLabelSelector(rules[0].From[0].NamespaceSelector) != "kubernetes.io/metadata.name=monitoring" {
		t.Errorf("ingress %v", rules)
	}
}

func TestAnEmptyListOfMetricsReadersAdmitsNobody(t *testing.T) {
	var policy networkingv1.NetworkPolicy
	objects := render(t, "default", "--set-json", "networkPolicy.metricsFrom=[]")
	decode(t, find(t, objects, "NetworkPolicy", release+"-flowcut"), &policy)
	if len(policy.Spec.Ingress) != 0 || !slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) {
		t.Errorf("policy %v", policy.Spec)
	}
}

func TestJobs(t *testing.T) {
	objects := render(t, "everything")
	var initial batchv1.Job
	decode(t, find(t, objects, "Job", "labelling-temporal-init"), &initial)
	if !slices.Equal(initial.Spec.Template.Spec.Containers[0].Args, []string{"temporal", "init"}) ||
		initial.Annotations["helm.sh/hook"] != "post-install,post-upgrade" {
		t.Errorf("%v", initial)
	}
	var nightly batchv1.CronJob
	decode(t, find(t, objects, "CronJob", "labelling-nightly"), &nightly)
	expected := []string{"submit", "s3://videos/incoming", "--out", "s3://labels/nightly", "--name", "incoming", "--config",
		"/etc/flowcut/config/flowcut.yaml", "--again", "--append", "--priority", "5", "--fairness-key", "vision", "--set", "ncut.tau=0.25"}
	if args := nightly.Spec.JobTemplate.Spec.Template.Spec.Containers[0].Args; !slices.Equal(args, expected) {
		t.Errorf("arguments %v", args)
	}
	if nightly.Spec.ConcurrencyPolicy != batchv1.ForbidConcurrent || *nightly.Spec.TimeZone != "Europe/Berlin" {
		t.Errorf("%v", nightly.Spec)
	}
	if port := settings(t, objects, "labelling-commands")["metrics"]["port"]; port != float64(0) {
		t.Errorf("commands listen on %v", port)
	}
	if count(render(t, "minimal"), "Job") != 0 {
		t.Error("minimal has a job")
	}
}

func TestCronJobsAppendUnlessTheyAreToldOtherwise(t *testing.T) {
	for options, expected := range map[string][]string{
		``:                                  {"--append"},
		`, "append": false`:                 {},
		`, "replace": true`:                 {"--replace"},
		`, "append": true, "replace": true`: {"--append", "--replace"},
	} {
		values := `cronJobs=[{"name": "a", "schedule": "@daily", "inputs": ["s3://in"], "out": "s3://out"` + options + `}]`
		var job batchv1.CronJob
		decode(t, find(t, render(t, "default", "--set-json", values), "CronJob", "r-flowcut-a"), &job)
		args := job.Spec.JobTemplate.Spec.Template.Spec.Containers[0].Args
		if flags := args[slices.Index(args, "--config")+2:]; !slices.Equal(flags, expected) {
			t.Errorf("%s: arguments %v", options, args)
		}
	}
}

func TestTheChartNamesNoStore(t *testing.T) {
	_, err := helm("template", release, chart, "--kube-version", kubeVersion)
	if err == nil || !strings.Contains(err.Error(), "config.storage.uri: empty") {
		t.Errorf("expected a refusal, got %v", err)
	}
}

func TestTemporalCloudIsNotAskedToRegisterSearchAttributes(t *testing.T) {
	for address, jobs := range map[string]int{"labels.a1b2c.tmprl.cloud:7233": 0, "us-east-1.aws.api.temporal.io:7233": 0,
		"tmprl.cloud.example.com:7233": 1} {
		if found := count(render(t, "default", "--set", "temporal.address="+address), "Job"); found != jobs {
			t.Errorf("%s: %d jobs", address, found)
		}
	}
}

func TestASingleWorkerIsReplacedWithoutRoomForASecond(t *testing.T) {
	for setting, expected := range map[string]appsv1.DeploymentStrategyType{"replicas=1": "Recreate", "replicas=2": "RollingUpdate",
		"autoscaling.type=keda": "Recreate", "autoscaling.type=hpa": "RollingUpdate", "strategy.type=RollingUpdate": "RollingUpdate",
		"strategy.maxUnavailable=0": "RollingUpdate"} {
		strategy := deploymentOf(t, render(t, "default", "--set", "pools.cpu."+setting), release+"-flowcut-cpu").Spec.Strategy
		if strategy.Type != expected || (strategy.RollingUpdate == nil) != (expected == "Recreate") {
			t.Errorf("%s: %v", setting, strategy)
		}
	}
}

// A release pushes the tags VERSION and VERSION-cuda.
func TestTheExampleWithGpusPullsTheTagsOfARelease(t *testing.T) {
	for _, each := range pods(t, render(t, "gpu-keda")) {
		tag := each.template.Labels["app.kubernetes.io/version"]
		if _, gpu := each.template.Spec.Containers[0].Resources.Limits["nvidia.com/gpu"]; gpu {
			tag += "-cuda"
		}
		if image := each.template.Spec.Containers[0].Image; !strings.HasSuffix(image, ":"+tag) {
			t.Errorf("%s pulls %s", each.owner, image)
		}
	}
}

// All command lines and configuration files of the matrix go to a file, which the program's own tests hold against its
// options and settings (ChartTest in worker/), and which the image is started with (worker/image).
func TestCommandLinesAreThoseThatTheProgramIsTestedWith(t *testing.T) {
	type commandLine struct {
		From   string   `json:"from"`
		Args   []string `json:"args"`
		Env    []string `json:"env"`
		Config string   `json:"config"`
	}
	var all []commandLine
	for _, example := range examples {
		objects := render(t, example)
		for _, each := range pods(t, objects) {
			config := ""
			for _, volume := range each.template.Spec.Volumes {
				if volume.ConfigMap != nil {
					var typed corev1.ConfigMap
					decode(t, find(t, objects, "ConfigMap", volume.ConfigMap.Name), &typed)
					config = typed.Data["flowcut.yaml"]
				}
			}
			spec := each.template.Spec
			for _, container := range append(append([]corev1.Container{}, spec.InitContainers...), spec.Containers...) {
				var env []string
				for _, variable := range container.Env {
					env = append(env, variable.Name)
				}
				from := fmt.Sprintf("%s: %s, %s", example, each.owner, container.Name)
				all = append(all, commandLine{from, container.Args, env, config})
			}
		}
	}
	text, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "commands.json", append(text, '\n'))
}

// golden compares with a file in testdata, which UPDATE_GOLDEN=1 writes.
func golden(t *testing.T, name string, text []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if os.Getenv("UPDATE_GOLDEN") == "1" {
		if err := os.WriteFile(path, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	committed, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(committed) != string(text) {
		t.Errorf("%s is not what the chart gives now; UPDATE_GOLDEN=1 go test writes it", path)
	}
}

// Helm shows the notes only beside a cluster, so here they are rendered as an object of a copy of the chart.
func TestNotes(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "flowcut")
	if err := os.CopyFS(folder, os.DirFS(chart)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(folder, "templates/NOTES.txt"))
	if err != nil {
		t.Fatal(err)
	}
	as := "{{- define \"notes\" -}}" + string(text) + "{{- end -}}\nkind: Notes\ntext: {{ include \"notes\" . | toJson }}\n"
	if err := os.WriteFile(filepath.Join(folder, "templates/notes.yaml"), []byte(as), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, example := range examples {
		out, err := helm("template", release, folder, "--namespace", namespace, "--kube-version", kubeVersion,
			"--show-only", "templates/notes.yaml", "--values", "../examples/"+example+".yaml")
		if err != nil {
			t.Fatal(err)
		}
		var notes struct{ Text string }
		if err := yaml.Unmarshal([]byte(out), &notes); err != nil {
			t.Fatal(err)
		}
		submit := "flowcut submit s3://"
		if example == "shared-disk" {
			submit = "flowcut submit /data/videos --out /data/labels"
		}
		for _, expected := range []string{"kubectl -n labels get pods", submit, "flowcut result $job", "queues cpu"} {
			if !strings.Contains(notes.Text, expected) {
				t.Errorf("%s: %q is not in the notes:\n%s", example, expected, notes.Text)
			}
		}
		for _, wrong := range []string{"%!", "<nil>", "{{", "map["} {
			if strings.Contains(notes.Text, wrong) {
				t.Errorf("%s: the notes have %q:\n%s", example, wrong, notes.Text)
			}
		}
	}
}

func TestLint(t *testing.T) {
	for _, example := range examples {
		if _, err := helm("lint", "--strict", chart, "--values", "../examples/"+example+".yaml"); err != nil {
			t.Errorf("%s: %v", example, err)
		}
	}
}
