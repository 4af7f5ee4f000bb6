using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>A user finds one way to add a node or a client: on the application's builder.</summary>
public class EntryPointTests
{
    private static readonly string[] s_names = ["AddWetware", "AddWetwareRuntime", "AddWetwareClient"];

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
