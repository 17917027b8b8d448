using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// A configuration file that a process reads at startup. The content is stored in a pod annotation, so that the process and its probes
/// always use matching settings. All referenced files share one volume, so that a renewed certificate and its key are updated together.
/// </summary>
/// <param name="Folder">The file's folder in the container.</param>
public sealed record PodFile(string Annotation, string Folder, string Name, string Text, ImmutableArray<NamedEntry> Entries)
{
    public string Path => $"{Folder}/{Name}";

    public V1VolumeMount RenderMount(string volume) =>
        new()
        {
            Name = volume,
            MountPath = Folder,
            ReadOnlyProperty = true,
        };

    public V1Volume RenderVolume(string name)
    {
        var annotationFile = new V1DownwardAPIVolumeFile
        {
            Path = Name,
            FieldRef = new V1ObjectFieldSelector { FieldPath = $"metadata.annotations['{Annotation}']" },
        };
        var annotationProjection = new V1VolumeProjection { DownwardAPI = new V1DownwardAPIProjection { Items = [annotationFile] } };
        var entryProjections = Entries
            .GroupBy(file => (file.Entry.IsSecret, file.Entry.Name))
            .Select(objectFiles => RenderProjection(objectFiles.Key.IsSecret, objectFiles.Key.Name, objectFiles));
        return new()
        {
            Name = name,
            Projected = new V1ProjectedVolumeSource { Sources = [annotationProjection, .. entryProjections] },
        };
    }

    /// <summary>
    /// Returns an error if a certificate does not match its private key. Returns null if every readable certificate matches its key.
    /// </summary>
    /// <param name="findContent">Returns the content of a Secret or ConfigMap entry, or null if the content is unknown.</param>
    public string? FindKeyPairError(string @namespace, Func<MountedEntry, string?> findContent)
    {
        foreach (var certificate in Entries.Where(file => file.Role == MountedEntry.Certificate))
        {
            var key = Entries.FirstOrDefault(file => file.Role == MountedEntry.PrivateKey && file.Section == certificate.Section);
            if (
                key is not null
                && findContent(certificate.Entry) is { } certificatePem
                && findContent(key.Entry) is { } keyPem
                && !IsValidKeyPair(certificatePem, keyPem)
            )
            {
                return $"{certificate.Section}: the private key ({key.Entry.Describe(@namespace)}) is encrypted or does not match the "
                    + $"certificate ({certificate.Entry.Describe(@namespace)})";
            }
        }

        return null;
    }

    private static bool IsValidKeyPair(string certificatePem, string keyPem)
    {
        try
        {
            X509Certificate2.CreateFromPem(certificatePem, keyPem).Dispose();
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static V1VolumeProjection RenderProjection(bool isSecret, string name, IEnumerable<NamedEntry> entries)
    {
        List<V1KeyToPath> items = [.. entries.Select(file => new V1KeyToPath { Key = file.Entry.Key, Path = file.Path })];
        if (isSecret)
        {
            return new()
            {
                Secret = new V1SecretProjection { Name = name, Items = items },
            };
        }

        return new()
        {
            ConfigMap = new V1ConfigMapProjection { Name = name, Items = items },
        };
    }
}

/// <param name="Section">The section of the manifest, such as <c>web.tlsConfig</c>.</param>
/// <param name="Path">The path relative to the configuration's folder.</param>
public sealed record NamedEntry(string Section, string Field, string Role, string Path, MountedEntry Entry);
