namespace Wetware.Cli.Tests.Http;

[Long]
public sealed class CurrentApiTests(ApiCluster cluster) : ApiTests(cluster), IClassFixture<ApiCluster>;
