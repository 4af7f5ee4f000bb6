using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Wetware.Testing;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(Wetware.Host.Tests.Simulation.SimulatingFramework))]

namespace Wetware.Host.Tests.Simulation;

/// <summary>Makes xunit call <see cref="TestSimulator"/> in place of each test with the <see cref="SimulatedAttribute"/>.</summary>
public sealed class SimulatingFramework : XunitTestFramework
{
    private static bool Simulates =>
        ClusterSimulator.UnsupportedReason is null && Environment.GetEnvironmentVariable("WW_SIMULATE") is not "false";

    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) => new Executor(new XunitTestAssembly(assembly, null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases,
            IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions,
            CancellationToken cancellationToken
        )
        {
            using var simulator = new TestSimulator(cancellationToken);
            await base.RunTestCases([.. testCases.Select(Redirect)], executionMessageSink, executionOptions, cancellationToken);

            IXunitTestCase Redirect(IXunitTestCase test) =>
                test.Traits.GetValueOrDefault(SimulatedAttribute.Trait)?.ToArray() is [SimulatedAttribute.On]
                && (Simulates || test.Traits.ContainsKey(NeedsVirtualTimeAttribute.Trait))
                    ? new Redirected(test, simulator)
                    : test;
        }
    }

    [SuppressMessage("Extensibility", "xUnit3001", Justification = "It exists only during a run, and is never serialized.")]
    private sealed class Redirected(IXunitTestCase original, TestSimulator simulator)
        : XunitTestCase(original.TestMethod, original.TestCaseDisplayName, original.UniqueID, original.Explicit)
    {
        public override async ValueTask<IReadOnlyCollection<IXunitTest>> CreateTests() =>
            [.. (await original.CreateTests()).Select(Redirect)];

        private static Task RunAsync(TestSimulator simulator, IXunitTest test)
        {
            Assert.SkipUnless(Simulates, "it needs the virtual time of the simulator");
            return simulator.RunAsync(test);
        }

        private XunitTest Redirect(IXunitTest test, int index) =>
            new(
                this,
                new XunitTestMethod(TestClass, ((Delegate)RunAsync).Method, []),
                test.Explicit,
                test.SkipReason,
                test.SkipType,
                test.SkipUnless,
                test.SkipWhen,
                test.TestDisplayName,
                index,
                test.Traits,
                timeout: null,
                [simulator, test],
                test.TestLabel,
                test.DisableParallelization
            );
    }
}
