using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using Wetware.Core.Identity;

namespace Wetware.Core.Tests;

/// <summary>Applications that mix releases.</summary>
public class PackageVersionsTests
{
    [Theory]
    [InlineData("0.6.3", "0.7.0")]
    [InlineData("0.9.0", "0.10.0")]
    [InlineData("0.7.0-alpha.0.4", "0.7.0")]
    [InlineData("0.7.0-alpha.0.9", "0.7.0-alpha.0.10")]
    [InlineData("0.7.0-alpha.0.4", "0.7.0-alpha.0.5")]
    public void The_error_names_the_older_packages(string older, string newer)
    {
        (string, string)[] packages = [("Wetware.Runtime", older), ("Wetware.Core", newer), ("Wetware.Queue", older)];
        Assert.EndsWith($"update Wetware.Queue {older}, Wetware.Runtime {older} to {newer}", PackageVersions.Compare(packages));
    }

    /// <summary>A node of an earlier release has no check of its own, but creates or loads a key.</summary>
    [Fact]
    public void A_key_is_refused_beside_a_package_of_another_release()
    {
        var failure = Assert.Throws<TargetInvocationException>(() => CreateKeyBeside("Wetware.Runtime", "0.5.0+76a4546b"));
        Assert.EndsWith($"update Wetware.Runtime 0.5.0 to {WetwareTelemetry.Version}", failure.InnerException!.Message);

        // Other load contexts are not affected.
        Assert.Null(Record.Exception(PackageVersions.RequireSame));
    }

    [Fact]
    public void Other_commits_of_one_version_and_assemblies_of_others_are_no_mix()
    {
        Assert.NotNull(CreateKeyBeside("Wetware.Runtime", WetwareTelemetry.Version + "+00000000"));
        Assert.NotNull(CreateKeyBeside("Wetware.Shop", "3.0.0"));
    }

    private static object? CreateKeyBeside(string name, string version)
    {
        var context = new AssemblyLoadContext(name);
        var attribute = new CustomAttributeBuilder(typeof(AssemblyInformationalVersionAttribute).GetConstructors()[0], [version]);
        var other = new PersistedAssemblyBuilder(new AssemblyName(name), typeof(object).Assembly, [attribute]);
        other.DefineDynamicModule(name);
        using var image = new MemoryStream();
        other.Save(image);
        image.Position = 0;
        context.LoadFromStream(image);

        var key = context.LoadFromAssemblyPath(typeof(PeerKey).Assembly.Location).GetType(typeof(PeerKey).FullName!)!;
        var create = key.GetMethod(nameof(PeerKey.Create))!;
        return create.Invoke(null, [create.GetParameters()[0].DefaultValue]);
    }
}
