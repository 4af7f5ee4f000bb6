// A step of the build, which writes the OpenAPI document to the file that its argument names. The document comes from the assembly that
// embeds it, so a change takes a second build. The file is committed, and a build of ww alone skips this step.
using Wetware.AspNetCore.Api;
using Wetware.OpenApi;

var document = await ApiDocumentGenerator.CreateAsync(ApiEndpoints.Operations);
if (document != await File.ReadAllTextAsync(args[0]))
{
    await File.WriteAllTextAsync(args[0], document);
    Console.WriteLine($"The HTTP API has changed, so {args[0]} was written anew. Review and commit it. The next build embeds it.");
}
