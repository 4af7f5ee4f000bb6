using Wetware.Testing;

namespace Wetware.Host.Tests.Services;

/// <summary>Compares the provider table with a simple list.</summary>
[Long]
public sealed class ProviderTableTests
{
    [Fact]
    public void It_lists_its_values_in_order_and_returns_each_once() => Property.Check(new ProviderPrograms(), cases: 500, steps: 60);
}
