using System.Reflection;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// No package uses the calls of <c>BannedSymbols.Sync.txt</c>. The analyzer has one switch for all lists, and it is off in the folders that
/// do the I/O of otherwise pure projects, such as <c>Core/Files</c>. So only this test checks those folders.
/// </summary>
public class SyncTests
{
    [Fact]
    public void No_package_uses_a_sync_that_ignores_failures()
    {
        MethodInfo[] banned =
        [
            typeof(FileStream).GetMethod(nameof(FileStream.Flush), [typeof(bool)])!,
            typeof(RandomAccess).GetMethod(nameof(RandomAccess.FlushToDisk))!,
        ];
        Assert.Equal(
            banned.Select(static method => $"M:{method.DeclaringType}.{method.Name}({method.GetParameters()[0].ParameterType})"),
            File.ReadLines(Path.Combine(Sources.Root, "BannedSymbols.Sync.txt")).Select(static line => line.Split(';')[0])
        );
        Assert.Empty(
            from method in CodeGraph.Instance.Methods
            where CodeGraph.Instance.UsesOf(method).Intersect(banned).Any()
            select $"{method.DeclaringType}.{method.Name}"
        );
    }
}
