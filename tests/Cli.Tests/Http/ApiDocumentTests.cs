using System.Text.Json;
using Wetware.AspNetCore.Api;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

/// <summary>The OpenAPI document that the build embeds.</summary>
public class ApiDocumentTests
{
    [Fact]
    public async Task The_document_is_generated_from_the_operations()
    {
        var path = Path.Combine(Conformance.Root, "Node/Runtime.AspNetCore/Api/openapi.json");
        var generated = await ApiDocumentGenerator.CreateAsync(ApiEndpoints.Operations);
        if (Environment.GetEnvironmentVariable("WW_GOLDEN") == "rewrite")
        {
            await File.WriteAllTextAsync(path, generated, TestContext.Current.CancellationToken);
        }

        var stored = await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken);
        Assert.True(generated == stored, "openapi.json is out of date; run this test with WW_GOLDEN=rewrite");
    }

    [Fact]
    public void The_served_document_has_the_version_of_the_build()
    {
        using var document = JsonDocument.Parse(ApiDocument.Load().Body);
        Assert.Equal(WetwareTelemetry.Version, document.RootElement.GetProperty("info").GetProperty("version").GetString());
    }
}
