using Wetware.Core.Files;

namespace Wetware.Core.Tests;

public sealed class WindowsNamesTests
{
    [Fact]
    public void Devices_streams_and_trimmed_names_are_not_literal() =>
        Assert.All(["nul", "CON .txt", "com1.a.b", "LPT²", "conin$", "a:b", @"a\b", ".. ", "...", "a."], static name =>
            Assert.False(WindowsNames.IsLiteral(name))
        );

    [Fact]
    public void Similar_names_are() =>
        Assert.All(["", ".", "..", ".con", "console", "com", "com10", "a b.txt"], static name => Assert.True(WindowsNames.IsLiteral(name)));
}
