apiVersion: v2
name: flowcut
description: Workers of FlowCut, which turns unlabelled video into instance labels, on a Temporal service.
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
keywords: [video, segmentation, temporal, labelling]
annotations:
  artifacthub.io/license: Apache-2.0
