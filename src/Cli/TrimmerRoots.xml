<!-- The code that trimming must keep, because it is only used by reflection. -->
<linker>
  <assembly fullname="KubernetesClient">
    <namespace fullname="k8s.Models" />
    <namespace fullname="k8s.KubeConfigModels" />
    <!-- The request to a kubeconfig's credential plugin. -->
    <type fullname="*AnonymousType*" preserve="all" />
  </assembly>
  <!-- The JSON serializer looks up the factory methods of immutable collections by name. -->
  <assembly fullname="System.Collections.Immutable">
    <type fullname="System.Collections.Immutable.Immutable*" preserve="all" />
  </assembly>
</linker>
