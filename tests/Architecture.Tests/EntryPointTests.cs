using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>A user finds one way to add a node or a client, on the application's builder, and no type of the wire.</summary>
public class EntryPointTests
{
    private static readonly string[] s_names = ["AddWetware", "AddWetwareRuntime", "AddWetwareClient"];

    /// <summary>The lists of the public API leave generated code out, so they would not show a schema that is public by mistake.</summary>
    [Fact]
    public void No_wire_type_is_public() =>
        Assert.DoesNotContain(typeof(Protocol.Release).Assembly.GetExportedTypes(), static type =>
            type.Namespace == "Wetware.Protocol.Wire" || type.Namespace!.EndsWith(".Generated", StringComparison.Ordinal)
        );

    [Fact]
    public void Only_the_entry_points_of_the_builder_are_public()
    {
        var offered = CodeGraph.Instance.Methods.Where(static method =>
            method.IsPublic && method.DeclaringType!.IsPublic && s_names.Contains(method.Name)
        );
        Assert.Equal(
            s_names.Select(static _ => "IHostApplicationBuilder"),
            offered.Select(static method => method.GetParameters()[0].ParameterType.Name)
        );
    }
}
