using System.Text;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Core;

namespace Wetware.AspNetCore.Api;

/// <summary>
/// The OpenAPI document. It is generated in advance and embedded, so that the package brings no OpenAPI library into an application.
/// </summary>
internal static class ApiDocument
{
    /// <summary>The text in the embedded document that is replaced by the version of the running build.</summary>
    public const string VersionPlaceholder = "0.0.0-unversioned";

    public static Reply Load()
    {
        using var file = new StreamReader(typeof(ApiDocument).Assembly.GetManifestResourceStream("openapi.json")!);
        var text = file.ReadToEnd().Replace(VersionPlaceholder, WetwareTelemetry.Version, StringComparison.Ordinal);
        return new(StatusCodes.Status200OK, Reply.JsonType, Encoding.UTF8.GetBytes(text));
    }
}
