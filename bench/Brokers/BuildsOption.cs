using System.CommandLine;

namespace Wetware.Bench.Brokers;

/// <summary>The option that names other builds of <c>ww</c> to compare with.</summary>
internal sealed class BuildsOption : Option<FileInfo[]>
{
    public BuildsOption()
        : base("--against")
    {
        Description = "Another build of ww, which is measured in the same run with its own libraries.";
        HelpName = "PATH/TO/ww";
        Validators.Add(static result =>
        {
            foreach (var path in result.Tokens.Select(static token => token.Value))
            {
                if (!File.Exists(path) || !File.Exists(WwBuild.ClientOf(path)))
                {
                    result.AddError($"--against {path} must name the executable ww, with Wetware.Client.dll beside it");
                }
            }
        });
    }

    /// <summary>This build, and then the others.</summary>
    public WwBuild[] Read(ParseResult parsed) =>
        [
            .. parsed
                .GetValue(this)!
                .Select(static file => new WwBuild(file.FullName))
                .Prepend(WwBuild.Own)
                .DistinctBy(static build => build.Name),
        ];
}
