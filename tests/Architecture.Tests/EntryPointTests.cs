using System.ComponentModel;
using System.Reflection;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>A user finds one way to add a node or a client: on the application's builder.</summary>
public class EntryPointTests
{
    private static readonly string[] s_names = ["AddWetware", "AddWetwareRuntime", "AddWetwareClient"];

    [Fact]
    public void Only_the_entry_points_of_the_builder_are_offered_and_none_is_obsolete()
    {
        var all = CodeGraph.Instance.Methods.Where(static method => method.IsPublic && s_names.Contains(method.Name)).ToArray();
        var offered = all.Where(static method =>
            method.GetCustomAttribute<EditorBrowsableAttribute>()?.State != EditorBrowsableState.Never
        );
        Assert.Equal(
            s_names.Select(static _ => "IHostApplicationBuilder"),
            offered.Select(static method => method.GetParameters()[0].ParameterType.Name)
        );
        Assert.DoesNotContain(all, static method => method.IsDefined(typeof(ObsoleteAttribute)));
    }
}
