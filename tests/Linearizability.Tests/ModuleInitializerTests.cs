using System.Runtime.CompilerServices;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

public sealed class ModuleInitializerTests
{
    [Fact]
    public void Each_run_starts_with_what_a_module_initializer_has_registered() =>
        Passes(static async () =>
        {
            Assert.Equal(["generated"], Registry.Names);
            await InParallelAsync(static () => Registry.Names.Add("added"), static () => { });
        });

    internal static class Registry
    {
        public static List<string> Names { get; } = [];

        [ModuleInitializer]
        public static void Register() => Names.Add("generated");
    }
}
