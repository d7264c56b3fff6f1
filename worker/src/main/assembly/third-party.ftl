Third parties in FlowCut's archive

NOTICE names those whose weights and data are in FlowCut's own networks.

Java runtime

  The folder java (/opt/java in the image) holds modules of OpenJDK, under the GNU General Public License, version 2, with the
  Classpath Exception. java/legal has that licence and those of OpenJDK's own third parties. java/legal/VERSIONS names the
  build, whose distributor has its sources: those of Debian's builds are at https://snapshot.debian.org, and OpenJDK's own at
  https://github.com/openjdk.

  The runtime reads JPEG files with libjpeg or libjpeg-turbo (IJG, BSD 3-Clause and zlib licences), and colour profiles with
  Little CMS (MIT License). Where java/lib has them as separate libraries, java/legal has a folder with the licence of each.

Native libraries

The licences of the jars further below are those of their Java code. The jars hold these native libraries as well:

  FFmpeg, in lib/ffmpeg-*.jar, is under the GNU Lesser General Public License, version 3 or later (licenses/LGPL-3.0.txt,
  which adds to licenses/GPL-3.0.txt). It is built without its parts under the GPL. FlowCut loads it as shared libraries, so you
  can replace that jar by a build of your own. Its sources are at https://ffmpeg.org/releases, and the script that built it,
  which names the codec libraries that are linked into it and their sources, is ffmpeg/cppbuild.sh at
  https://github.com/bytedeco/javacpp-presets. The name of the jar has the versions of both.

  OpenCV is under the Apache License 2.0; its jar has the licences of its own third parties in share/licenses.
  OpenBLAS and PyTorch are under the BSD 3-Clause License.
  GCC's libgcc, libgfortran and libgomp, which come with those two, are under the GPL 3 with the GCC Runtime Library Exception,
  and its libquadmath is under the LGPL 2.1 or later (licenses/LGPL-2.1.txt). Their sources are at https://gcc.gnu.org.
  ONNX Runtime is under the MIT License; its jar has ThirdPartyNotices.txt.
  Hugging Face's tokenizers are under the Apache License 2.0.

Native code for other platforms was removed from the jars that had some. Nothing else in them was changed.

Jars

<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
  ${library.groupId}:${library.artifactId}:${library.version} (${library.url!"no address"})
      ${entry.getValue()?join("; ")}
</#list>
