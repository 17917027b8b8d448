using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Configuration;

/// <summary>If signature verification is configured without usable keys, the operator must fail to start.</summary>
public sealed class VerifyConfigurationTests
{
    [Theory]
    [InlineData("{}", "verify.keys '' must be an absolute path")]
    [InlineData("", "verify.keys '' must be an absolute path")]
    [InlineData("{keys: signers}", "verify.keys 'signers' must be an absolute path")]
    [InlineData("{keys: /there/is/none}", "verify.keys: /there/is/none does not exist")]
    [InlineData("{openPgpKeys: keys}", "verify.openPgpKeys 'keys' must be an absolute path")]
    [InlineData("{openPgpKeys: /there/is/none}", "verify.openPgpKeys: /there/is/none does not exist")]
    [InlineData("{keys: /dev/null}", null)]
    [InlineData("{openPgpKeys: /dev/null}", null)]
    public void Signing_keys_must_be_an_absolute_path_to_an_existing_file(string verify, string? expected)
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, $"repositories: [{{name: a, url: /tmp/a, verify: {verify}}}]");
        try
        {
            if (expected is null)
            {
                var remote = Read().Repositories.Single().Remote;
                Assert.Equal("/dev/null", remote.KeysFile ?? remote.OpenPgpKeysFile);
            }
            else
            {
                Assert.Contains(expected, Assert.Throws<ConfigurationException>(Read).Message, StringComparison.Ordinal);
            }
        }
        finally
        {
            File.Delete(path);
        }

        OperatorConfiguration Read() => ConfigurationReader.Read(path, _ => null, _ => { });
    }
}
