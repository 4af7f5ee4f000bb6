using System.Text.Json;
using Wetware.AspNetCore.Api;
using Wetware.Core;

namespace Wetware.Cli.Tests.Http;

/// <summary>The OpenAPI document that the build embeds.</summary>
public class ApiDocumentTests
{
    [Fact]
    public void The_served_document_has_the_version_of_the_build()
    {
        using var document = JsonDocument.Parse(ApiDocument.Load().Body);
        Assert.Equal(WetwareTelemetry.Version, document.RootElement.GetProperty("info").GetProperty("version").GetString());
    }
}
